import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import io.miniredis.benchmarks.Backlog;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The {@link Backlog} of RabbitMQ, for {@code benchmarks/run backlog}: a quorum queue with
 * publisher confirms.
 */
public class RabbitBacklog implements Backlog.Broker {
  private static final String QUEUE = "backlog";

  private final Backlog backlog;
  private final Connection connection;
  private final Channel channel;

  private RabbitBacklog(int port, Backlog backlog) throws Exception {
    ConnectionFactory broker = new ConnectionFactory();
    broker.setHost("127.0.0.1");
    broker.setPort(port);
    broker.setAutomaticRecoveryEnabled(false);
    this.backlog = backlog;
    this.connection = broker.newConnection();
    this.channel = connection.createChannel();
    channel.queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum"));
  }

  public static void main(String[] arguments) {
    try {
      Backlog.serve(arguments, RabbitBacklog::new);
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1); // the threads of an open connection would keep the JVM alive
    }
  }

  @Override
  public void put(int jobs) throws Exception {
    Semaphore window = new Semaphore(Backlog.UNCONFIRMED);
    NavigableSet<Long> unconfirmed = new ConcurrentSkipListSet<>();
    channel.confirmSelect();
    channel.addConfirmListener(
        (tag, multiple) -> {
          NavigableSet<Long> confirmed = unconfirmed.subSet(multiple ? 0 : tag, true, tag, true);
          int count = confirmed.size();
          confirmed.clear();
          window.release(count);
        },
        (tag, _) -> System.err.println("RabbitMQ has refused message " + tag));
    for (int i = 0; i < jobs; i++) {
      if (!window.tryAcquire(Backlog.PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new IOException("RabbitMQ confirms nothing after " + i + " messages");
      }
      unconfirmed.add(channel.getNextPublishSeqNo());
      channel.basicPublish("", QUEUE, properties(), backlog.nextPayload());
    }
    channel.waitForConfirmsOrDie(Backlog.PATIENCE_MILLIS);
  }

  private AMQP.BasicProperties properties() {
    AMQP.BasicProperties persistent = MessageProperties.MINIMAL_PERSISTENT_BASIC;
    return backlog.kind() == Backlog.Case.IDS
        ? persistent.builder().messageId(backlog.nextId()).build()
        : persistent;
  }

  @Override
  public void drain(int jobs) throws Exception {
    BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
    channel.basicQos(2 * Backlog.BATCH);
    channel.basicConsume(QUEUE, (_, delivery) -> deliveries.add(delivery), _ -> {});
    for (int done = 1; done <= jobs; done++) {
      Delivery delivery = deliveries.poll(Backlog.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
      if (delivery == null) {
        throw new IOException("RabbitMQ delivers nothing after " + (done - 1) + " messages");
      }
      backlog.delivered(delivery.getBody());
      if (done % Backlog.BATCH == 0 || done == jobs) {
        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), true);
      }
    }
  }

  @Override
  public long waitingJobs() throws IOException {
    return channel.messageCount(QUEUE);
  }

  @Override
  public void disconnect() throws Exception {
    if (channel.isOpen()) {
      channel.close(); // waits until the broker has read the acknowledgements
    }
    connection.abort();
  }
}
