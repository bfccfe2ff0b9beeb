package io.miniredis.junit;

import io.miniredis.server.Journal;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Gives a test class its own server on a free port of the loopback address, which is reset before
 * each test. Tests, constructors and life-cycle methods can take a {@code MiniRedis} or a {@link
 * MiniRedisAddress} as a parameter.
 *
 * <p>A test run in which no client has connected to any server ends with a warning, or fails if it
 * is known to be complete. {@code config = "allow-unused yes"} permits that.
 *
 * <p>Subclasses inherit the annotation and get their own server each. Nested classes share the
 * server of the enclosing class unless they have the annotation themselves. It works as a
 * meta-annotation.
 *
 * <p>With concurrent tests, those of one class run one after the other, unless each has its own
 * server or the server is not reset. JUnit 5.12 or newer ensures that; with an older one they fail
 * with a message. Different classes run concurrently.
 *
 * <p>In a test with a Spring context the server belongs to the context: it starts before the first
 * bean, is a bean itself, and stops with the context. Tests that share a cached context share the
 * server. A test that stops it needs {@code @DirtiesContext}.
 *
 * <p>On a {@code @QuarkusTest} or a {@code @MicronautTest}, it is the server of the application.
 * That takes {@code mini-redis-quarkus} or {@code mini-redis-micronaut}; without it, the test fails
 * before the application starts.
 *
 * <p>Only JUnit Jupiter runs this annotation. On a class of another engine, such as a Kotest spec,
 * it fails the test run.
 *
 * <h2>Lifecycle</h2>
 *
 * <ul>
 *   <li>A server that a test has taken down is brought up for the next test. A stopped one is
 *       replaced by a new {@code MiniRedis} on the same port.
 *   <li>Without {@code PER_CLASS}, the constructor runs after the reset, and with {@code scope =
 *       METHOD} it receives its test's server. Both require JUnit 5.12 and no Spring context;
 *       otherwise use {@code @BeforeEach}.
 *   <li>{@code @AfterAll} finds the baseline of its class, with an empty journal.
 *   <li>A baseline that a test sets ends with that test. One from {@code @BeforeAll} also holds for
 *       later classes on that server.
 *   <li>A {@link MiniRedisExtension} in an instance field starts after the constructor. In Kotlin,
 *       a static field is a {@code @JvmField} in the companion object.
 *   <li>A {@code @Nested} class with a different Spring context has a different server, without the
 *       data from the enclosing {@code @BeforeAll}. Spring Boot 4.2 also does this under
 *       {@code @SpringBootTest(classes = ...)}.
 *   <li>After {@code @DirtiesContext}, the new context has a new server and baseline. A running
 *       class keeps its own baseline only if it has a {@code @BeforeAll} method that takes
 *       parameters or is not static.
 * </ul>
 */
@Target({ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith({ContextBaselineExtension.class, AnnotationExtension.class})
@ResourceLock(
    value = ServerLocksProvider.UNUSED,
    mode = ResourceAccessMode.READ,
    providers = ServerLocksProvider.class)
public @interface MiniRedisTest {
  /** The port to listen on; 0 for a free one. A port that is taken fails the class. */
  int port() default 0;

  /** Whether the server also listens for TLS, with a generated certificate. */
  boolean tls() default false;

  /**
   * The port for {@link #tls}, or for your own certificate in {@link #config}; 0 for a free one.
   */
  int tlsPort() default 0;

  /**
   * Initial data, in this order: RDB files, append-only files or directories, or text files with
   * one command on each line. {@code "classpath:seed.redis"} is a resource, other values are paths.
   */
  String[] load() default {};

  /**
   * Settings in the syntax of redis.conf, one for each string: {@code "maxmemory 64mb"}. A setting
   * that another attribute sets too is refused.
   */
  String[] config() default {};

  /** The password for clients; empty for none. */
  String password() default "";

  /** The addresses to listen on, as {@code bind} in redis.conf; by default the loopback address. */
  String[] bind() default {};

  /**
   * The version of Redis to emulate, such as {@code "7"} or {@code "6.2"}: later commands and
   * options are refused. Empty for all commands.
   */
  String version() default "";

  /** Whether a {@link #version} before 8.0 has the commands of Redis Stack. */
  boolean stack() default false;

  /**
   * At most one seed, as in {@code seed = 42}. It makes random choices and the order of unordered
   * replies repeat.
   */
  long[] seed() default {};

  /** The number of commands in the {@link Journal}; 0 turns it off. */
  int journal() default Journal.DEFAULT_LENGTH;

  /**
   * The maximum heap of the server, with a unit of redis.conf: {@code "64mb"}. Empty for half of
   * the JVM's heap.
   */
  String heapLimit() default "";

  /**
   * Whether the server serves the console for a browser, at {@code MiniRedis.consoleUri()}. It
   * needs {@code io.miniredis:mini-redis-console} on the class path.
   */
  boolean console() default false;

  /** The lifetime of the server. With a Spring context, it is that of the context. */
  Scope scope() default Scope.CLASS;

  /**
   * Whether to reset the server before each test, to its state after the start of the Spring
   * context and after {@code @BeforeAll}. Its method {@code setBaseline} sets another state.
   */
  boolean reset() default true;

  /**
   * System properties while the server runs, for a test without a Spring context: {@code
   * "app.redis.url={uri}"}. The placeholders are {@code {uri}}, {@code {host}}, {@code {port}},
   * {@code {tlsUri}} and {@code {tlsPort}}. Any other placeholder is refused. The previous values
   * are restored afterwards. Classes that set system properties do not run concurrently.
   */
  String[] systemProperties() default {};

  /** Properties of the test's Spring context, in the syntax of {@link #systemProperties}. */
  String[] springProperties() default {};
}
