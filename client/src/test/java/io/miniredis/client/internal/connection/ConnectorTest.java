package io.miniredis.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class ConnectorTest {
  @Test
  void aFailureIsDescribedWithTheMessageOfItsCause() {
    Throwable failure = new IOException("Unable to connect", new ConnectException("refused"));

    assertThat(Connector.describe(failure)).isEqualTo("Unable to connect: refused");
  }

  @Test
  void aCauseWithoutAMessageIsDescribedByItsType() {
    Throwable failure = new IOException("Unable to connect", new ClosedChannelException());

    assertThat(Connector.describe(failure))
        .isEqualTo("Unable to connect: java.nio.channels.ClosedChannelException");
  }
}
