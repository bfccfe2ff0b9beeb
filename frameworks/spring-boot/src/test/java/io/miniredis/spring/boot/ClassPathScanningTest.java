package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AssignableTypeFilter;

/** An application's component scan may cover the embedded jar, so Spring must read its classes. */
class ClassPathScanningTest {
  @Test
  void aScanGetsThroughTheRelocatedLibraries() {
    var scanner = new ClassPathScanningCandidateComponentProvider(true);
    scanner.addIncludeFilter(new AssignableTypeFilter(AutoCloseable.class));

    assertThat(scanner.findCandidateComponents("io.miniredis.shaded")).isNotEmpty();
  }
}
