package io.miniredis.benchmarks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * The {@link Backlog} of Mini-Redis, over one pipelined connection. As with our clients, each put
 * has an idempotency token, and each acknowledgement a delivery number.
 */
public final class QueueBacklog implements Backlog.Broker {
  private static final String QUEUE = "backlog";
  private static final int BUFFER_BYTES = 1 << 16;
  private static final byte[] CRLF = {'\r', '\n'};

  private final Backlog backlog;
  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;

  private QueueBacklog(int port, Backlog backlog) throws IOException {
    this.backlog = backlog;
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(Backlog.PATIENCE_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    String order = backlog.kind() == Backlog.Case.PRIORITIES ? "PRIORITY" : "FIFO";
    call("Q.CREATE", QUEUE, "ORDER", order, "NX");
  }

  public static void main(String[] arguments) throws Exception {
    Backlog.serve(arguments, QueueBacklog::new);
  }

  @Override
  public void put(int jobs) throws IOException {
    String tokenPrefix = UUID.randomUUID().toString().substring(24);
    int confirmed = 0;
    for (int sent = 1; sent <= jobs; sent++) {
      List<Object> words = new ArrayList<>(List.of("Q.PUT", QUEUE, backlog.nextPayload()));
      Collections.addAll(words, backlog.putOptions());
      Collections.addAll(words, "TOKEN", tokenPrefix + Integer.toString(sent, Character.MAX_RADIX));
      write(words);
      if (sent == jobs || sent - confirmed == Backlog.UNCONFIRMED) {
        out.flush();
        for (int end = sent == jobs ? jobs : sent - Backlog.UNCONFIRMED / 2;
            confirmed < end;
            confirmed++) {
          if (!(read() instanceof byte[])) {
            throw new IOException("a put has not created a job");
          }
          backlog.confirmed();
        }
      }
    }
  }

  /** Each round trip acknowledges one batch, and fetches the next. */
  @Override
  public void drain(int jobs) throws IOException {
    boolean isAcknowledging = false;
    for (int left = jobs; left > 0; isAcknowledging = true) {
      int count = Math.min(left, Backlog.BATCH);
      write(List.of("Q.GET", QUEUE, "COUNT", count, "TIMEOUT", Backlog.PATIENCE_MILLIS / 2));
      out.flush();
      if (isAcknowledging) {
        read();
      }
      if (!(read() instanceof List<?> batch) || batch.isEmpty()) {
        throw new IOException("the queue delivers nothing, but " + left + " jobs are missing");
      }
      write(acknowledgement(batch));
      left -= batch.size();
    }
    out.flush();
    if (isAcknowledging) {
      read();
    }
  }

  /** Checks the jobs of a reply, and returns their Q.DONE. */
  private List<Object> acknowledgement(List<?> batch) {
    List<Object> words = new ArrayList<>(List.of("Q.DONE", QUEUE));
    List<Object> deliveries = new ArrayList<>(List.of("DELIVERY"));
    for (Object job : batch) {
      List<?> fields = (List<?>) job;
      words.add(fields.get(1));
      backlog.delivered((byte[]) fields.get(2));
      deliveries.add(fields.get(4));
    }
    words.addAll(deliveries);
    return words;
  }

  @Override
  public long waitingJobs() throws IOException {
    List<?> info = (List<?>) call("Q.INFO", QUEUE);
    long jobs = 0;
    for (int i = 0; i < info.size(); i += 2) {
      String field = new String((byte[]) info.get(i), US_ASCII);
      jobs += field.equals("ready") || field.equals("delayed") ? (Long) info.get(i + 1) : 0;
    }
    return jobs;
  }

  @Override
  public void disconnect() throws IOException {
    socket.close();
  }

  private Object call(String... words) throws IOException {
    write(List.of(words));
    out.flush();
    return read();
  }

  private void write(List<?> words) throws IOException {
    writeHeader('*', words.size());
    for (Object word : words) {
      byte[] bytes = word instanceof byte[] raw ? raw : word.toString().getBytes(US_ASCII);
      writeHeader('$', bytes.length);
      out.write(bytes);
      out.write(CRLF);
    }
  }

  private void writeHeader(char type, int length) throws IOException {
    out.write((type + Integer.toString(length) + "\r\n").getBytes(US_ASCII));
  }

  /** Reads a RESP2 reply as a String, Long, byte[] or List. Nil is an empty list. */
  private Object read() throws IOException {
    byte type = in.readByte();
    String line = readLine();
    if (line.equals("-1") && type != ':') {
      return List.of();
    }
    return switch (type) {
      case '+' -> line;
      case ':' -> Long.valueOf(line);
      case '$' -> {
        byte[] bytes = in.readNBytes(Integer.parseInt(line));
        readLine();
        yield bytes;
      }
      case '*' -> {
        List<Object> elements = new ArrayList<>();
        for (int i = Integer.parseInt(line); i > 0; i--) {
          elements.add(read());
        }
        yield elements;
      }
      default -> throw new IOException("the server has replied " + line);
    };
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (byte next = in.readByte(); next != '\r'; next = in.readByte()) {
      line.append((char) next);
    }
    in.readByte();
    return line.toString();
  }
}
