package io.miniredis.benchmarks;

import io.miniredis.benchmarks.Rounds.Outcome;
import io.miniredis.protocol.ReplyParser;
import io.miniredis.server.MiniRedis;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;

/**
 * Commands through {@code execute} of an embedded server, and through a socket of the same JVM, for
 * {@code benchmarks/run interfaces}.
 *
 * <p>A {@linkplain Rounds round} is {@code ours} or {@code bare}, then {@code COMMAND KEY CALLS
 * VALUE_BYTES ELEMENTS}.
 */
public final class ExecuteCalls {
  private ExecuteCalls() {}

  public static void main(String[] arguments) throws Exception {
    try (MiniRedis server = MiniRedis.start();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setTcpNoDelay(true);
      Rounds.serve(words -> round(server, socket, words));
    }
  }

  private static Outcome round(MiniRedis server, Socket socket, String[] words) throws IOException {
    String key = words[2];
    int calls = Integer.parseInt(words[3]);
    String value = "x".repeat(Integer.parseInt(words[4]));
    String[] set = {"SET", key, value};
    String[] command =
        switch (words[1]) {
          case "SET" -> set;
          case "GET" -> new String[] {"GET", key};
          case "LRANGE" -> new String[] {"LRANGE", key, "0", "-1"};
          default -> throw new IllegalArgumentException(words[1]);
        };
    String values = String.join(" ", Collections.nCopies(Integer.parseInt(words[5]), value));
    server.execute("DEL", key);
    server.execute(words[1].equals("LRANGE") ? ("RPUSH " + key + " " + values).split(" ") : set);
    InputStream replies = new BufferedInputStream(socket.getInputStream());
    long start = System.nanoTime();
    for (int i = 0; i < calls; i++) {
      if (words[0].equals("bare")) {
        socket.getOutputStream().write(JobLoad.command(command));
        ReplyParser.read(replies);
      } else {
        server.execute(command);
      }
    }
    return new Outcome(calls, System.nanoTime() - start);
  }
}
