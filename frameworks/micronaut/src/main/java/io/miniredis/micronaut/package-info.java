/**
 * Mini-Redis for Micronaut tests. With this artifact in test scope, the Redis clients of each
 * {@code @MicronautTest} connect to an embedded server. {@link io.miniredis.junit.MiniRedisTest}
 * configures that server, and resets it before each test. No class of this package is meant to be
 * called.
 */
@NullMarked
package io.miniredis.micronaut;

import org.jspecify.annotations.NullMarked;
