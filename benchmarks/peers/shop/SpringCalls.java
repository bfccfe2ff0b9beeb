import io.miniredis.client.Codec;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import io.miniredis.spring.queue.QueueAutoConfiguration;
import io.miniredis.spring.queue.QueueListener;
import io.miniredis.spring.queue.QueueTemplate;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;

/**
 * Spring's template and listener, and the Java client without Spring, for {@code benchmarks/run
 * interfaces}. Payloads are JSON. It reads a line for each round: {@code ours} or {@code bare}, then
 * {@code OPERATION QUEUE JOBS PAYLOAD_BYTES CONCURRENCY}.
 */
@ImportAutoConfiguration(QueueAutoConfiguration.class)
public class SpringCalls {
  private static final String CONCURRENCY = "10";

  public record Order(String text) {}

  @QueueListener(value = "ours", concurrency = CONCURRENCY)
  void handle(Order order) {}

  public static void main(String[] args) throws Exception {
    ApplicationContext context = SpringApplication.run(SpringCalls.class, args);
    QueueTemplate template = context.getBean(QueueTemplate.class);
    String port = context.getEnvironment().getProperty("spring.data.redis.port");
    MiniRedisQueues client = MiniRedisQueues.connect("redis://127.0.0.1:" + port);
    Codec<Order> codec = JsonCodec.of(Order.class);
    Worker.builder(client.queue("bare", codec), job -> {})
        .concurrency(Integer.parseInt(CONCURRENCY))
        .start();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      Queue<Order> queue = client.queue(words[2], codec);
      int jobs = Integer.parseInt(words[3]);
      Order order = new Order("x".repeat(Integer.parseInt(words[4])));
      long start = System.nanoTime();
      if (words[1].equals("worker")) {
        queue.join();
      } else {
        for (int i = 0; i < jobs; i++) {
          if (words[0].equals("bare")) {
            queue.put(order);
          } else {
            template.put(queue.name(), order);
          }
        }
      }
      System.out.println(jobs + " " + (System.nanoTime() - start) / 1e9);
    }
  }
}
