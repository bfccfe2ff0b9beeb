package io.miniredis.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;

class StableErrorsTest {
  @Test
  void eachTextIsOneThatTheServerKeepsStable() throws Exception {
    for (Field own : StableErrors.class.getFields()) {
      Field servers = io.miniredis.server.engine.spec.StableErrors.class.getField(own.getName());

      assertThat(own.get(null)).isEqualTo(servers.get(null));
    }
  }
}
