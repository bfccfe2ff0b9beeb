package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java examples of the queue's guides. */
@Timeout(120)
class GuideExamplesTest {
  private final BlockingQueue<String> sent = new LinkedBlockingQueue<>();

  private void send(String email) {
    sent.add(email);
  }

  @Test
  void aJobIsPutTakenAndDone() throws Exception {
    try (TestServer server = new TestServer()) {
      String uri = server.uri();
      try (MiniRedisQueues queues = MiniRedisQueues.connect(uri)) { // redis://localhost
        Queue<String> emails = queues.queue("emails", Codec.string());
        emails.createOrAlter(QueueOptions.defaults().withMaxSize(1000).withMaxDeliveries(5));
        emails.put("to: you"); // waits while the queue is full
        Job<String> job = emails.get(); // waits while it is empty
        emails.taskDone(job);
        emails.join(); // waits until no job is unfinished
      }
    }
  }

  @Test
  void aProducerAndAWorker() throws Exception {
    try (TestServer server = new TestServer()) {
      String uri = server.uri();
      try (MiniRedisQueues queues = MiniRedisQueues.connect(uri)) { // redis://localhost
        Queue<String> emails = queues.queue("emails", Codec.string());
        emails.put("to: you"); // the producer
        try (Worker worker = Worker.builder(emails, job -> send(job.payload())).start()) {
          emails.join(); // waits until all jobs are done
        }
      }
    }
    assertThat(sent).containsExactly("to: you");
  }

  @Test
  void aTenantIsLimitedPausedAndPurged() throws Exception {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      Queue<String> emails = queues.queue("emails", Codec.string());
      emails.createOrAlter(QueueOptions.defaults().withGroupLeased(3));
      emails.put("to: you", PutOptions.defaults().withGroup("acme"));
      GroupInfo acme = emails.admin().group("acme"); // its counts, and why it waits
      emails.admin().pauseGroup("acme", Duration.ofMinutes(1));
      emails.admin().purgeGroup("acme");
      assertThat(acme.ready()).isOne();
      assertThat(emails.admin().group("acme").ready()).isZero();
      assertThat(emails.admin().group("acme").resumesIn()).contains(Duration.ofMinutes(1));
    }
  }

  @Test
  void aWorkerSendsEmails() throws Exception {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      Queue<String> emails = queues.queue("emails", Codec.string());
      emails.put("to: you");
      Worker worker =
          Worker.builder(emails, job -> send(job.payload()))
              .concurrency(50) // handlers at once
              .timeLimit(Duration.ofMinutes(5)) // then the handler is interrupted
              .retry(RetryPolicy.after(Duration.ofSeconds(10)).atMost(8))
              .start();
      emails.join();
      worker.close();
    }
    assertThat(sent).containsExactly("to: you");
  }

  @Test
  void aWorkerSendsEmailsInBatches() throws Exception {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      Queue<String> emails = queues.queue("emails", Codec.string());
      emails.putAll(List.of("to: you", "nobody"));
      BatchHandler<String> handler =
          batch -> {
            List<Integer> rejected = sendAll(batch.payloads()); // one request for all
            for (int index : rejected) {
              batch.fail(batch.jobs().get(index), new DoNotRetryException("no such address"));
            }
          };
      Worker worker = Worker.batchBuilder(emails, 100, Duration.ofMillis(200), handler).start();
      emails.join();
      worker.close();
      assertThat(emails.admin().info().dead()).isOne();
    }
  }

  private static List<Integer> sendAll(List<String> emails) {
    return List.of(emails.indexOf("nobody"));
  }

  @Test
  void aQueueIsDeclared() {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      Queue<String> emails = queues.queue("emails", Codec.string());

      emails.declare(queue -> {
        queue.options(QueueOptions.defaults().withMaxDeliveries(8));
        queue.repeatByCron("digest", "0 7 * * MON-FRI", "to: all", RepeatOptions.defaults());
      });

      Await.until("the schedule", () -> emails.admin().repeats().size() == 1);
    }
  }

  @Test
  void aQueueIsCreatedAndAdministrated() {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      Queue<String> emails = queues.queue("emails", Codec.string());
      emails.createOrAlter(
          QueueOptions.defaults().withMaxDeliveries(8).withDeadLetter("emails-dead"));
      QueueAdmin<String> admin = emails.admin();
      admin.repeatByCron("digest", "0 7 * * MON-FRI", "to: all"); // in UTC; the server puts it
      long waiting = admin.info().ready();
      List<JobInfo<String>> dead = admin.peek(JobState.DEAD, 0, 10); // with their errors
      admin.retryAll();

      assertThat(waiting).isZero();
      assertThat(dead).isEmpty();
      assertThat(admin.repeats()).hasSize(1);
    }
  }
}
