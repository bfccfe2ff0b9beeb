package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miniredis.spring.RedisPropertySource;
import io.miniredis.testkit.Launcher;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.StandardEnvironment;

/** Spring Boot 2 reads other properties, so its tests must fail before they reach a real Redis. */
class UnsupportedSpringTest {
  public static class Redirect implements Runnable {
    @Override
    public void run() {
      RedisPropertySource.ofServer(new StandardEnvironment(), () -> null);
    }
  }

  @Test
  void spring5IsRefused() throws Exception {
    try (URLClassLoader loader = withoutAClassOfSpring6()) {
      Object redirect = loader.loadClass(Redirect.class.getName()).getConstructor().newInstance();

      assertThatIllegalStateException()
          .isThrownBy(((Runnable) redirect)::run)
          .withMessageContaining("does not support Spring Framework 5 and Spring Boot 2");
    }
  }

  private static URLClassLoader withoutAClassOfSpring6() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String entry : Launcher.CLASS_PATH.split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.equals("org.springframework.aot.AotDetector")) {
          throw new ClassNotFoundException(name);
        }
        return super.findClass(name);
      }
    };
  }
}
