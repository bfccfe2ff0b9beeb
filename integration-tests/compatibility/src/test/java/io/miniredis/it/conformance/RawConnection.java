package io.miniredis.it.conformance;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A connection on a plain socket that keeps the bytes of each reply. Independent of the tested code
 * on purpose. Strings contain bytes: every character is below 256.
 */
final class RawConnection implements AutoCloseable {
  static final int REPLY_TIMEOUT_MS = 10_000;
  private static final int SILENCE_MS = 60;
  private static final Pattern LENGTH = Pattern.compile("0|[1-9]\\d{0,8}");

  private final Socket socket = new Socket();
  private final int timeoutMillis;
  private final InputStream in;
  private final ByteArrayOutputStream raw = new ByteArrayOutputStream();

  RawConnection(int port) throws IOException {
    this(port, REPLY_TIMEOUT_MS);
  }

  RawConnection(int port, int timeoutMillis) throws IOException {
    this.timeoutMillis = timeoutMillis;
    socket.connect(new InetSocketAddress("127.0.0.1", port), timeoutMillis);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(timeoutMillis);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** The address of this client in CLIENT LIST. */
  String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  /** A reply with its encoded bytes. */
  record Answer(Reply reply, String raw) {}

  Answer call(List<String> words) throws IOException {
    send(words);
    return read();
  }

  Answer call(String... words) throws IOException {
    return call(List.of(words));
  }

  /** The keys among the words of a command, each once; none if the command is malformed. */
  List<String> keys(List<String> words) throws IOException {
    Reply keys =
        call(Stream.concat(Stream.of("COMMAND", "GETKEYS"), words.stream()).toList()).reply();
    return keys.items() == null
        ? List.of()
        : keys.list().stream().map(Reply::string).distinct().toList();
  }

  /** Sends requests in one write, and reads a reply for each. */
  List<Answer> callAll(List<List<String>> requests) throws IOException {
    sendAll(requests);
    List<Answer> answers = new ArrayList<>();
    while (answers.size() < requests.size()) {
      answers.add(read());
    }
    return answers;
  }

  void send(List<String> words) throws IOException {
    sendAll(List.of(words));
  }

  /** Sends requests in one write. */
  void sendAll(List<List<String>> requests) throws IOException {
    StringBuilder out = new StringBuilder();
    for (List<String> words : requests) {
      out.append('*').append(words.size()).append("\r\n");
      for (String word : words) {
        out.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
    }
    sendRaw(out.toString());
  }

  void sendRaw(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  /**
   * Reads one reply.
   *
   * @throws EOFException if the peer has closed the connection
   */
  Answer read() throws IOException {
    raw.reset();
    Reply reply = readReply();
    return new Answer(reply, raw.toString(StandardCharsets.ISO_8859_1));
  }

  /** Whether the peer closes the connection without sending another byte. */
  boolean closes() throws IOException {
    try {
      return in.read() < 0;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  /** Whether the peer closes the connection, after any number of bytes. */
  boolean drainsToItsEnd() throws IOException {
    try {
      in.transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (SocketTimeoutException stillOpen) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  /** Whether no byte arrives for a short time. */
  boolean silent() throws IOException {
    in.mark(1);
    socket.setSoTimeout(SILENCE_MS);
    try {
      in.read();
      in.reset();
      return false;
    } catch (SocketTimeoutException nothing) {
      return true;
    } finally {
      socket.setSoTimeout(timeoutMillis);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  private Reply readReply() throws IOException {
    char type = (char) take();
    String head = readLine();
    return switch (type) {
      case '$', '=', '!' -> head.equals("-1") ? Reply.nil(type) : readBlob(type, head);
      case '*', '~', '>' -> head.equals("-1") ? Reply.nil(type) : readItems(type, count(head));
      case '%', '|' -> readItems(type, 2 * count(head));
      case '_' -> {
        if (!head.isEmpty()) {
          throw new IOException("not a null: " + ArgumentSplitter.quote(type + head));
        }
        yield Reply.nil(type);
      }
      case '+', '-', ':', ',', '#', '(' -> Reply.scalar(type, head);
      default -> throw new IOException("not a reply: " + ArgumentSplitter.quote(type + head));
    };
  }

  /** Accepts one spelling of each length, so that equal replies have equal bytes. */
  private static int count(String head) throws IOException {
    if (!LENGTH.matcher(head).matches()) {
      throw new IOException("not a length: " + ArgumentSplitter.quote(head));
    }
    return Integer.parseInt(head);
  }

  private Reply readItems(char type, int count) throws IOException {
    List<Reply> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(readReply());
    }
    return Reply.aggregate(type, items);
  }

  private Reply readBlob(char type, String head) throws IOException {
    int length = count(head);
    byte[] bytes = in.readNBytes(length);
    raw.writeBytes(bytes);
    if (bytes.length < length || take() != '\r' || take() != '\n') {
      throw new EOFException("a bulk string of " + length + " bytes broke off");
    }
    return Reply.scalar(type, new String(bytes, StandardCharsets.ISO_8859_1));
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    int c = take();
    while (c != '\r') {
      line.append((char) c);
      c = take();
    }
    if (take() != '\n') {
      throw new IOException("CR without LF after " + ArgumentSplitter.quote(line.toString()));
    }
    return line.toString();
  }

  private int take() throws IOException {
    int c = in.read();
    if (c < 0) {
      throw new EOFException("the server closed the connection");
    }
    raw.write(c);
    return c;
  }
}
