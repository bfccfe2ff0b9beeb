package io.miniredis.spring.queue

import io.miniredis.client.Codec
import io.miniredis.client.JsonCodec
import io.miniredis.client.MiniRedisQueues
import io.miniredis.client.QueueOptions
import io.miniredis.client.RepeatOptions
import io.miniredis.client.SendResult
import io.miniredis.client.Worker
import io.miniredis.server.MiniRedis
import java.time.Duration
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.runner.ApplicationContextRunner

/** The calls of the tutorials need no type arguments in Kotlin. */
@Timeout(120)
class KotlinTest {
  private val timeout = Duration.ofMinutes(1)
  private val server = MiniRedis.start()
  private val queues = MiniRedisQueues.connect(server.uri())

  @AfterEach
  fun stop() {
    queues.close()
    server.close()
  }

  @Test
  fun firstJob() {
    val emails = queues.queue("emails", Codec.string())
    val dead = mutableListOf<String>()
    emails.createOrAlter(QueueOptions.defaults().withMaxDeliveries(1))
    emails.declare { it.repeat("digest", Duration.ofDays(1), "all@", RepeatOptions.defaults()) }
    emails.put("anna@example.com")
    emails.update(emails.put("bob")) { it.payload("carol") }

    Worker.builder(emails) { job -> require("@" in job.payload()) }
      .onDead { job, _ -> dead += job.payload() }
      .concurrency(1)
      .start()
      .use { emails.join() }

    assertThat(dead).containsExactly("carol")
  }

  @Test
  fun firstFlow() {
    val reports = queues.queue("reports", Codec.string())
    val pages = queues.queue("pages", Codec.string())
    val children = Worker.builder(pages, Codec.string()) { it.payload() + ".pdf" }.start()

    val lengths = object : JsonCodec<Map<String, Int>>() {}
    val worker =
      Worker.builder(reports, lengths) { job ->
          val steps = job.steps()
          val plan = steps.run("plan", JsonCodec.listOf(String::class.java)) { job.payload().split(" ") }
          val parts = steps.gather("render", pages, plan, Codec.string())
          steps.sleep("cool-off", Duration.ofMillis(1))
          parts.associateWith { it.length }
        }
        .start()
    val result = reports.result(reports.put("cover chart"), lengths, timeout).orElseThrow()

    assertThat(result["chart.pdf"]).isEqualTo(9)
    worker.close()
    children.close()
  }

  @Test
  fun anApprovalAndNull() {
    val drafts = queues.queue("drafts", Codec.string())
    val seen = mutableListOf<String?>()
    val id = drafts.put("april.pdf")
    assertThat(drafts.send(id, "approval", "ann", Codec.string())).isEqualTo(SendResult.ACCEPTED)

    Worker.builder(drafts, Codec.string()) { job ->
        job.steps().run("ask") { seen.add("asked") }
        val nothing = job.steps().run("nothing", Codec.string()) { null }
        seen.add(job.steps().await("approval", Codec.string(), timeout).orElseThrow())
        nothing
      }
      .start()
      .use {
        val result = drafts.result(id, Codec.string(), timeout).orElseThrow()
        seen.add(result)
      }

    assertThat(seen).containsExactly("asked", "ann", null)
  }

  class WithPayload {
    @QueueListener("q") suspend fun handle(text: String) = text
  }

  class WithoutPayload {
    @QueueListener("q") suspend fun handle() {}
  }

  @Test
  fun aSuspendListenerIsRefusedAtStartup() {
    for (listener in listOf(WithPayload::class.java, WithoutPayload::class.java)) {
      ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(QueueAutoConfiguration::class.java))
        .withPropertyValues("spring.data.redis.url=" + server.uri())
        .withBean(listener)
        .run { context ->
          assertThat(context.startupFailure?.message).contains("handle", "suspend", "runBlocking")
        }
    }
  }
}
