package io.miniredis.junit;

import io.miniredis.server.Journal;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Gives a test class a replication group in this JVM: a highly available server, with Sentinels and
 * failover. It is reset before each test. Tests, constructors and life-cycle methods can take an
 * {@code EmbeddedReplicationGroup} as a parameter. Nested classes share it unless they have the
 * annotation themselves. Tests with a replication group run one after the other.
 *
 * <p>In a test with a Spring context the replication group is a bean and stops with the context.
 * The properties {@code spring.data.redis.sentinel.*} name its Sentinels, so Spring Boot connects
 * to it; host, port and URL name its single endpoint.
 */
@Target({ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
@ExtendWith({ContextBaselineExtension.class, NodesExtension.class})
@ResourceLock(Resources.SYSTEM_PROPERTIES)
public @interface MiniRedisReplicationGroup {
  /** The number of nodes, 1 to 11. A majority of them is needed for a leader. */
  int nodes() default 3;

  /** Settings of all nodes in the syntax of redis.conf, one for each string. */
  String[] config() default {};

  /** The password for clients; empty for none. */
  String password() default "";

  /**
   * The version of Redis to emulate, such as {@code "6.2"}: later commands and options are refused.
   * Empty for all commands.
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
   * Whether to restore nodes, roles and data before each test, as they were after the start of the
   * Spring context and after {@code @BeforeAll}.
   */
  boolean reset() default true;

  /**
   * Properties of the Spring context or, without one, system properties while the nodes run: {@code
   * "app.redis={sentinelUri}"}. {@code {sentinels}} stands for {@code host:port} of all Sentinels
   * with commas between them, and {@code {masterName}} for the name that they know; {@code {uri}},
   * {@code {host}} and {@code {port}} for the single endpoint.
   */
  String[] properties() default {};
}
