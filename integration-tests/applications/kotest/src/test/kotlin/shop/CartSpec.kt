package shop

import io.kotest.core.spec.style.FunSpec
import io.kotest.matchers.shouldBe
import io.lettuce.core.RedisClient
import io.miniredis.server.MiniRedis
import java.time.Duration

class CartSpec : FunSpec({
  val server = autoClose(MiniRedis.builder().journal().start())
  val redis = autoClose(RedisClient.create(server.uri())).connect().sync()

  beforeEach { server.reset() }

  test("a cart keeps its items") {
    redis.sadd("cart:1", "apples") shouldBe 1
    server.journal().assertCount(1, "SADD cart:1 *")
  }

  test("a cart is forgotten after half an hour") {
    redis.sadd("cart:1", "apples") shouldBe 1
    redis.expire("cart:1", Duration.ofMinutes(30))
    server.clock().advance(Duration.ofMinutes(30))
    redis.exists("cart:1") shouldBe 0
  }
})
