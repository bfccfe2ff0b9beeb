/**
 * A Redis-compatible server inside your JVM. Begin with {@link io.miniredis.server.MiniRedis}.
 *
 * <h2>Start and connect</h2>
 *
 * <p>The server listens on a free port of the loopback address, and keeps its data in memory. Any
 * Redis client connects to it; these examples use Lettuce.
 *
 * <pre>{@code
 * try (MiniRedis server = MiniRedis.start();
 *     RedisClient client = RedisClient.create(server.uri())) {
 *   client.connect().sync().set("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>{@link io.miniredis.server.MiniRedis#builder} takes a port, a password and any setting of
 * redis.conf. {@link io.miniredis.server.MiniRedis#cluster} starts several nodes.
 *
 * <h2>Advance the clock</h2>
 *
 * <p>A test does not wait for an expiry: see {@link io.miniredis.server.ServerClock}.
 *
 * <pre>{@code
 * redis.set("session", "anna", SetArgs.Builder.ex(1800));
 * server.clock().advance(Duration.ofMinutes(31));
 * assertThat(redis.get("session")).isNull();
 * }</pre>
 *
 * <h2>Inject a fault</h2>
 *
 * <p>{@link io.miniredis.server.faults.Faults} delays commands, fails them, or cuts connections.
 *
 * <pre>{@code
 * try (Fault lost = server.faults().on("INCR").key("visits:*").once().cutAfter()) {
 *   assertThat(redis.incr("visits:home")).isEqualTo(2); // Lettuce has sent INCR again
 *   assertThat(lost.hits()).isEqualTo(1);
 * }
 * }</pre>
 *
 * <p>The API is this package, {@code faults} and {@code settings}. All else is internal, and may
 * change in any release. Cluster mode and search are <b>experimental</b>: a minor release may
 * change their commands and settings.
 */
@NullMarked
package io.miniredis.server;

import org.jspecify.annotations.NullMarked;
