package io.miniredis.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.miniredis.server.MiniRedis;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;

/** Sends each argument as a command whose reply is one line, and prints that line. */
final class SmallTestProgram {
  private SmallTestProgram() {}

  public static void main(String[] commands) throws IOException {
    try (MiniRedis server = MiniRedis.start();
        Socket client = new Socket("127.0.0.1", server.port())) {
      var replies = new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
      for (String command : commands) {
        client.getOutputStream().write((command + "\r\n").getBytes(US_ASCII));
        System.out.println("reply " + replies.readLine());
      }
    }
  }
}
