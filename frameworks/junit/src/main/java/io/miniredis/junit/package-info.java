/**
 * Mini-Redis for JUnit tests: annotate a class with {@link io.miniredis.junit.MiniRedisTest},
 * {@link io.miniredis.junit.MiniRedisCluster} or {@link
 * io.miniredis.junit.MiniRedisReplicationGroup}, or put a {@link
 * io.miniredis.junit.MiniRedisExtension}, {@link io.miniredis.junit.MiniRedisClusterExtension} or
 * {@link io.miniredis.junit.MiniRedisReplicationGroupExtension} in a field.
 */
@NullMarked
package io.miniredis.junit;

import org.jspecify.annotations.NullMarked;
