/**
 * Mini-Redis for Quarkus tests. With this artifact in test scope, the Redis clients of each
 * {@code @QuarkusTest} connect to an embedded server. {@link io.miniredis.junit.MiniRedisTest}
 * configures that server, and resets it before each test. No class of this package is meant to be
 * called.
 */
@NullMarked
package io.miniredis.quarkus;

import org.jspecify.annotations.NullMarked;
