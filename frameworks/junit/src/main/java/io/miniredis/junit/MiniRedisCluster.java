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
 * Gives a test class a Redis Cluster in this JVM, which is reset before each test. Tests,
 * constructors and life-cycle methods can take an {@code EmbeddedCluster} or a {@link
 * MiniRedisAddress} as a parameter. Subclasses, nested classes and concurrent tests are treated as
 * by {@link MiniRedisTest}.
 *
 * <p>In a test with a Spring context the cluster is a bean and stops with the context. The
 * properties {@code spring.data.redis.*} name it, so Spring Boot connects to it.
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
public @interface MiniRedisCluster {
  /** The number of masters, which share the slots evenly. */
  int masters() default 3;

  /** The number of replicas of each master. */
  int replicas() default 0;

  /** One port for each node, masters first; 0 is a free one. Empty for free ports. */
  int[] ports() default {};

  /**
   * Settings of all nodes in the syntax of redis.conf, one for each string: {@code "maxmemory
   * 64mb"}. A setting that another attribute sets too is refused.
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
   * The maximum heap of all nodes together, with a unit of redis.conf: {@code "64mb"}. Empty for
   * half of the JVM's heap.
   */
  String heapLimit() default "";

  /**
   * Whether each node serves the console for a browser, at {@code MiniRedis.consoleUri()}. It needs
   * {@code io.miniredis:mini-redis-console} on the class path.
   */
  boolean console() default false;

  /** The lifetime of the cluster. With a Spring context, it is that of the context. */
  Scope scope() default Scope.CLASS;

  /**
   * Whether to reset the cluster before each test, to its state after the start of the Spring
   * context and after {@code @BeforeAll}. Its method {@code setBaseline} sets another state.
   */
  boolean reset() default true;

  /**
   * System properties while the cluster runs, for a test without a Spring context: {@code
   * "app.redis.nodes={nodes}"}. {@code {nodes}} stands for {@code host:port} of all nodes with
   * commas between them; {@code {uri}}, {@code {host}} and {@code {port}} for the first node. Any
   * other placeholder is refused. The previous values are restored afterwards. Classes that set
   * system properties do not run concurrently.
   */
  String[] systemProperties() default {};

  /** Properties of the test's Spring context, in the syntax of {@link #systemProperties}. */
  String[] springProperties() default {};
}
