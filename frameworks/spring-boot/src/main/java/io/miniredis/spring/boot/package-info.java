/**
 * A server for each application context. Under a test, or with {@code mini-redis.enabled=true},
 * Spring connects to that server instead of the Redis that the application's properties name.
 */
@NullMarked
package io.miniredis.spring.boot;

import org.jspecify.annotations.NullMarked;
