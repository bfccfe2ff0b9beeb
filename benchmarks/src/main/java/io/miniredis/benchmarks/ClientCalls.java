package io.miniredis.benchmarks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.ArrayOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import io.miniredis.benchmarks.Rounds.Outcome;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.Worker;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The Java client, and bare Lettuce with the same commands, for {@code benchmarks/run interfaces}.
 *
 * <p>Argument: the server's port. A {@linkplain Rounds round} is {@code ours} or {@code bare}, then
 * {@code OPERATION QUEUE JOBS PAYLOAD_BYTES WIDTH}. The width is the size of a batch, or a worker's
 * concurrency.
 */
public final class ClientCalls {
  private ClientCalls() {}

  /** A way to use a queue. */
  private interface Side {
    void put(byte[] payload) throws InterruptedException;

    void putAll(List<byte[]> payloads) throws InterruptedException;

    void getAndDone() throws InterruptedException;

    void work(int jobs, int concurrency) throws InterruptedException;
  }

  public static void main(String[] arguments) throws Exception {
    String uri = "redis://127.0.0.1:" + arguments[0];
    try (MiniRedisQueues queues = MiniRedisQueues.connect(uri);
        RedisClient lettuce = RedisClient.create(uri)) {
      RedisCommands<byte[], byte[]> commands = lettuce.connect(ByteArrayCodec.INSTANCE).sync();
      Rounds.serve(words ->
          round(
              words[0].equals("bare")
                  ? new Bare(commands, words[2].getBytes(US_ASCII))
                  : new Client(queues.queue(words[2], Codec.bytes())),
              words));
    }
  }

  private static Outcome round(Side side, String[] words) throws InterruptedException {
    int jobs = Integer.parseInt(words[3]);
    byte[] payload = new byte[Integer.parseInt(words[4])];
    int width = Integer.parseInt(words[5]);
    long start = System.nanoTime();
    if (words[1].equals("worker")) {
      side.work(jobs, width);
    } else {
      for (int done = 0; done < jobs; done += width) {
        switch (words[1]) {
          case "put" -> side.put(payload);
          case "put-all" -> side.putAll(Collections.nCopies(width, payload));
          case "get" -> side.getAndDone();
          default -> throw new IllegalArgumentException(words[1]);
        }
      }
    }
    return new Outcome(jobs, System.nanoTime() - start);
  }

  private record Client(Queue<byte[]> queue) implements Side {
    @Override
    public void put(byte[] payload) throws InterruptedException {
      queue.put(payload);
    }

    @Override
    public void putAll(List<byte[]> payloads) throws InterruptedException {
      queue.putAll(payloads);
    }

    @Override
    public void getAndDone() throws InterruptedException {
      queue.taskDone(queue.get());
    }

    @Override
    public void work(int jobs, int concurrency) throws InterruptedException {
      Worker worker = Worker.builder(queue, job -> {}).concurrency(concurrency).start();
      queue.join();
      worker.stop(Duration.ofSeconds(10));
    }
  }

  private static final class Command implements ProtocolKeyword {
    static final Command PUT = new Command("Q.PUT");
    static final Command MPUT = new Command("Q.MPUT");
    static final Command GET = new Command("Q.GET");
    static final Command DONE = new Command("Q.DONE");

    private final byte[] bytes;

    private Command(String name) {
      bytes = name.getBytes(US_ASCII);
    }

    @Override
    public byte[] getBytes() {
      return bytes;
    }
  }

  private static final class Bare implements Side {
    private static final int ID = 1;
    private static final int DELIVERY = 4;

    private final RedisCommands<byte[], byte[]> commands;
    private final byte[] key;
    private long token = System.nanoTime();

    Bare(RedisCommands<byte[], byte[]> commands, byte[] key) {
      this.commands = commands;
      this.key = key;
    }

    @Override
    public void put(byte[] payload) {
      call(Command.PUT, arguments().add(payload).add("TOKEN").add(token++).add("NOWAIT"));
    }

    @Override
    public void putAll(List<byte[]> payloads) {
      CommandArgs<byte[], byte[]> arguments = arguments().add("TOKEN").add(token++).add("NOWAIT");
      arguments.add("VALUES").add(payloads.size());
      payloads.forEach(arguments::add);
      call(Command.MPUT, arguments);
    }

    @Override
    public void getAndDone() {
      work(1, 1);
    }

    @Override
    public void work(int jobs, int concurrency) {
      for (int done = 0; done < jobs; done += concurrency) {
        List<Object> batch =
            call(Command.GET, arguments().add("FULL").add("COUNT").add(concurrency).add("NOWAIT"));
        CommandArgs<byte[], byte[]> arguments = arguments();
        batch.forEach(job -> arguments.add((byte[]) ((List<?>) job).get(ID)));
        arguments.add("DELIVERY");
        batch.forEach(job -> arguments.add((long) ((List<?>) job).get(DELIVERY)));
        call(Command.DONE, arguments);
      }
    }

    private CommandArgs<byte[], byte[]> arguments() {
      return new CommandArgs<>(ByteArrayCodec.INSTANCE).addKey(key);
    }

    private List<Object> call(Command command, CommandArgs<byte[], byte[]> arguments) {
      return commands.dispatch(command, new ArrayOutput<>(ByteArrayCodec.INSTANCE), arguments);
    }
  }
}
