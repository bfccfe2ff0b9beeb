package io.miniredis.junit.guide

import io.lettuce.core.RedisClient
import io.miniredis.junit.MiniRedisAddress
import io.miniredis.junit.MiniRedisExtension
import io.miniredis.junit.MiniRedisTest
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.BeforeAll
import org.junit.jupiter.api.RepeatedTest
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.api.extension.RegisterExtension

@MiniRedisTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WishlistTest(address: MiniRedisAddress) {
  private val client = RedisClient.create(address.uri)
  private val redis = client.connect().sync()

  @BeforeAll
  fun wish() {
    redis.sadd("wishes", "apples")
  }

  @AfterAll fun disconnect() = client.close()

  @RepeatedTest(2)
  fun `each test finds the first wish only`() {
    assertEquals(1, redis.sadd("wishes", "pears"))
    assertEquals(setOf("apples", "pears"), redis.smembers("wishes"))
  }
}

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompanionFieldTest {
  companion object {
    @JvmField
    @RegisterExtension
    val redis = MiniRedisExtension.builder().password("secret").heapLimit("64mb").build()
  }

  private val uri = redis.uri()

  @Test
  fun `a property initializer has the address`() {
    RedisClient.create(uri).use { assertEquals("PONG", it.connect().sync().ping()) }
  }
}
