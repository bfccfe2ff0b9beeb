package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.type.filter.AssignableTypeFilter;

/** The embedded jar has classes of Java 21, Lucene's, which a scan on Java 17 must get past. */
class ClassPathScanningTest {
  @Test
  void aScanGetsThroughTheRelocatedLibraries() {
    var scanner = new ClassPathScanningCandidateComponentProvider(true);
    scanner.addIncludeFilter(new AssignableTypeFilter(AutoCloseable.class));

    assertThat(scanner.findCandidateComponents("io.miniredis.shaded")).isNotEmpty();
  }
}
