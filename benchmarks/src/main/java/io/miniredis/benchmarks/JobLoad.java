package io.miniredis.benchmarks;

import io.miniredis.benchmarks.Rounds.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Loads servers with jobs: every connection puts a batch, gets one and acknowledges it, each step
 * after the reply to the previous one. One thread uses Q.PUT (Q.MPUT for a batch), Q.GET and
 * Q.DONE, or XADD (a pipeline for a batch), XREADGROUP and XACK. All connections share one queue or
 * stream.
 *
 * <p>A {@linkplain Rounds round} is {@code queue} or {@code streams}, then {@code PORT CONNECTIONS
 * PAYLOAD_BYTES BATCH SECONDS}.
 */
public final class JobLoad {
  private JobLoad() {}

  public static void main(String[] arguments) throws Exception {
    Rounds.serve(words -> {
      Server server = new Server(words[0].equals("streams"), Integer.parseInt(words[1]));
      int connections = Integer.parseInt(words[2]);
      int payloadBytes = Integer.parseInt(words[3]);
      int batch = Integer.parseInt(words[4]);
      return new Run(server, connections, payloadBytes, batch).run(Double.parseDouble(words[5]));
    });
  }

  /** A server under load. */
  record Server(boolean streams, int port) {}

  /** One round with one server. */
  static final class Run {
    private final Server server;
    private final int batch;
    private final byte[] put;
    private final byte[] get;
    private final int putReplies;
    private final Selector selector = Selector.open();
    private long done;

    Run(Server server, int connections, int payloadBytes, int batch) throws IOException {
      this.server = server;
      this.batch = batch;
      byte[] payload = "x".repeat(payloadBytes).getBytes(StandardCharsets.US_ASCII);
      String count = Integer.toString(batch);
      ByteArrayOutputStream request = new ByteArrayOutputStream();
      if (server.streams) {
        for (int i = 0; i < batch; i++) {
          command(request, bytes("XADD", "jobs", "*", "payload"), payload, 1);
        }
        get =
            command("XREADGROUP", "GROUP", "workers", "w", "COUNT", count, "STREAMS", "jobs", ">");
      } else if (batch == 1) {
        command(request, bytes("Q.PUT", "jobs"), payload, 1);
        get = command("Q.GET", "jobs", "NOWAIT");
      } else {
        command(request, bytes("Q.MPUT", "jobs", "VALUES", count), payload, batch);
        get = command("Q.GET", "jobs", "COUNT", count, "NOWAIT");
      }
      put = request.toByteArray();
      putReplies = server.streams ? batch : 1;
      prepare();
      for (int i = 0; i < connections; i++) {
        new Connection().send(Step.PUT, put, putReplies);
      }
    }

    private void prepare() throws IOException {
      try (SocketChannel channel =
          SocketChannel.open(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port))) {
        channel.write(ByteBuffer.wrap(command("DEL", "jobs")));
        ByteBuffer reply = ByteBuffer.allocate(256);
        channel.read(reply);
        if (server.streams) {
          channel.write(
              ByteBuffer.wrap(command("XGROUP", "CREATE", "jobs", "workers", "0", "MKSTREAM")));
          channel.read(reply);
        }
      }
    }

    /** Returns the number of acknowledged jobs and the elapsed time. */
    Outcome run(double seconds) throws IOException {
      long start = System.nanoTime();
      long end = start + (long) (seconds * 1e9);
      long now = start;
      while (now < end) {
        selector.select(100);
        for (SelectionKey key : selector.selectedKeys()) {
          ((Connection) key.attachment()).read();
        }
        selector.selectedKeys().clear();
        now = System.nanoTime();
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
      selector.close();
      return new Outcome(done, now - start);
    }

    private enum Step {
      PUT,
      GET,
      DONE
    }

    /** A connection and its current step. */
    private final class Connection {
      private final SocketChannel channel;
      private ByteBuffer in = ByteBuffer.allocate(1 << 16);
      private final ByteArrayOutputStream out = new ByteArrayOutputStream();
      private Step step = Step.PUT;
      private int missing;
      private int position;
      private int acknowledging;
      private final int[] ids = new int[2 * batch];

      Connection() throws IOException {
        channel =
            SocketChannel.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port));
        channel.socket().setTcpNoDelay(true);
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ, this);
      }

      private void send(Step next, byte[] request, int replies) throws IOException {
        step = next;
        missing = replies;
        in.clear();
        position = 0;
        ByteBuffer buffer = ByteBuffer.wrap(request);
        while (buffer.hasRemaining()) {
          channel.write(buffer);
        }
      }

      void read() throws IOException {
        if (!in.hasRemaining()) {
          in = ByteBuffer.allocate(in.capacity() * 2).put(in.flip());
        }
        if (channel.read(in) < 0) {
          throw new IOException("the server closed a connection");
        }
        byte[] bytes = in.array();
        while (missing > 0) {
          Scan scan = new Scan(bytes, in.position(), position);
          if (!scan.reply()) {
            return;
          }
          position = scan.at;
          missing--;
          if (missing == 0) {
            answered(bytes, scan);
            return;
          }
        }
      }

      private void answered(byte[] bytes, Scan scan) throws IOException {
        switch (step) {
          case PUT -> send(Step.GET, get, 1);
          case GET -> acknowledge(bytes, scan);
          case DONE -> {
            done += acknowledging;
            send(Step.PUT, put, putReplies);
          }
        }
      }

      /**
       * Acknowledges the received jobs. Of every three strings, the second is an ID of Q.GET; for a
       * stream, the first after its name.
       */
      private void acknowledge(byte[] bytes, Scan scan) throws IOException {
        int found = 0;
        for (int i = 1; i < scan.texts; i += 3) {
          ids[2 * found] = scan.starts[i];
          ids[2 * found + 1] = scan.ends[i];
          found++;
        }
        if (found == 0) {
          send(Step.PUT, put, putReplies);
          return;
        }
        out.reset();
        int words = found + (server.streams ? 3 : 2);
        out.writeBytes(text("*" + words + "\r\n"));
        words(out, server.streams ? bytes("XACK", "jobs", "workers") : bytes("Q.DONE", "jobs"));
        for (int i = 0; i < found; i++) {
          int length = ids[2 * i + 1] - ids[2 * i];
          out.writeBytes(text("$" + length + "\r\n"));
          out.write(bytes, ids[2 * i], length);
          out.write('\r');
          out.write('\n');
        }
        acknowledging = found;
        send(Step.DONE, out.toByteArray(), 1);
      }
    }
  }

  /** Scans a reply, and records the positions of its strings. */
  static final class Scan {
    private final byte[] bytes;
    private final int limit;
    int at;
    int texts;
    int[] starts = new int[512];
    int[] ends = new int[512];

    Scan(byte[] bytes, int limit, int at) {
      this.bytes = bytes;
      this.limit = limit;
      this.at = at;
    }

    /** Returns whether the reply is complete. */
    boolean reply() {
      for (long elements = 1; elements > 0; elements--) {
        if (at >= limit) {
          return false;
        }
        byte type = bytes[at];
        int end = at + 1;
        while (end < limit && bytes[end] != '\n') {
          end++;
        }
        if (end >= limit) {
          return false;
        }
        if (type == '-') {
          throw new IllegalStateException(
              new String(bytes, at, end - at, StandardCharsets.US_ASCII));
        }
        long number = type == '$' || type == '*' ? number(at + 1, end - 1) : 0;
        at = end + 1;
        if (type == '*') {
          elements += Math.max(number, 0);
        } else if (type == '$' && number >= 0) {
          if (at + number + 2 > limit) {
            return false;
          }
          if (texts == starts.length) {
            starts = Arrays.copyOf(starts, 2 * texts);
            ends = Arrays.copyOf(ends, 2 * texts);
          }
          starts[texts] = at;
          ends[texts++] = at + (int) number;
          at += (int) number + 2;
        }
      }
      return true;
    }

    private long number(int from, int to) {
      if (bytes[from] == '-') {
        return -1;
      }
      long number = 0;
      for (int i = from; i < to; i++) {
        number = number * 10 + bytes[i] - '0';
      }
      return number;
    }
  }

  static byte[] command(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(text("*" + words.length + "\r\n"));
    words(out, bytes(words));
    return out.toByteArray();
  }

  private static void command(
      ByteArrayOutputStream out, byte[][] words, byte[] payload, int payloads) {
    out.writeBytes(text("*" + (words.length + payloads) + "\r\n"));
    words(out, words);
    for (int i = 0; i < payloads; i++) {
      words(out, new byte[][] {payload});
    }
  }

  private static void words(ByteArrayOutputStream out, byte[][] words) {
    for (byte[] word : words) {
      out.writeBytes(text("$" + word.length + "\r\n"));
      out.writeBytes(word);
      out.write('\r');
      out.write('\n');
    }
  }

  private static byte[][] bytes(String... words) {
    return Arrays.stream(words).map(JobLoad::text).toArray(byte[][]::new);
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
