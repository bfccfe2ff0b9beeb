package io.miniredis.server.limits;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * An embedding program with a small heap and work of its own: keeps as many megabytes as its
 * argument says, and produces garbage all the time. It prints the server's port, and exits at the
 * end of its input.
 */
final class SmallHost {
  private static final int PIECE = 16 * 1024;

  private SmallHost() {}

  public static void main(String[] args) throws IOException {
    List<byte[]> kept = new ArrayList<>();
    for (long bytes = Long.parseLong(args[0]) << 20; bytes > 0; bytes -= PIECE) {
      kept.add(new byte[PIECE]);
    }
    Thread work =
        new Thread(() -> {
          for (int i = 0; !Thread.interrupted(); i = (i + 1) % Math.max(1, kept.size())) {
            byte[] fresh = new byte[PIECE];
            if (!kept.isEmpty()) {
              kept.set(i, fresh);
            }
            Thread.yield();
          }
        });
    work.setDaemon(true);
    work.start();
    String maxmemory = kept.isEmpty() ? "0" : "20mb";
    try (MiniRedis server = MiniRedis.builder().config("maxmemory", maxmemory).start()) {
      System.out.println("port " + server.port());
      while (System.in.read() >= 0) {
        // the test only closes the stream
      }
      System.out.println("work goes on: " + work.isAlive());
    }
  }
}
