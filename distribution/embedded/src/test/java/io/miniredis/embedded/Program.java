package io.miniredis.embedded;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A program with only the shaded jar and the SLF4J API on its class path. */
final class Program {
  private static final String CRLF = "\r\n";

  private Program() {}

  /** Takes a path for a Unix socket, or the name and value of a setting. */
  public static void main(String[] args) throws IOException {
    if (args.length == 2) {
      refuse(args[0], args[1]);
      return;
    }
    try (MiniRedis server = MiniRedis.builder().config("unixsocket", args[0]).start()) {
      if (Boolean.getBoolean("describe")) { // INFO loads many classes
        System.out.println("version " + info(server, "mini_redis_version"));
        System.out.println("transport " + info(server, "multiplexing_api"));
      }
      try (Socket client = new Socket("127.0.0.1", server.port())) {
        echo("TCP", client.getInputStream(), client.getOutputStream());
      }
      try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
        client.connect(UnixDomainSocketAddress.of(Path.of(args[0])));
        echo("Unix", Channels.newInputStream(client), Channels.newOutputStream(client));
      }
    }
  }

  private static void echo(String by, InputStream in, OutputStream out) throws IOException {
    out.write(("ECHO hello" + CRLF).getBytes(StandardCharsets.US_ASCII));
    String reply = new String(in.readNBytes(11), StandardCharsets.US_ASCII);
    System.out.println(by + ": " + reply.replace(CRLF, " "));
  }

  private static String info(MiniRedis server, String field) {
    String lines = String.valueOf(server.execute("INFO", "server").text());
    int start = lines.indexOf(field + ":") + field.length() + 1;
    return lines.substring(start, lines.indexOf(CRLF, start));
  }

  private static void refuse(String name, String value) {
    try (MiniRedis server = MiniRedis.builder().config(name, value).start()) {
      System.out.println("runs with " + info(server, "multiplexing_api"));
    } catch (IllegalArgumentException e) {
      System.out.println(e.getMessage());
    }
  }
}
