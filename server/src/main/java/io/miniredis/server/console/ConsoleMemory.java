package io.miniredis.server.console;

/** The console's part of the server's memory account. All sizes are bytes. Thread-safe. */
public interface ConsoleMemory {
  /**
   * Reserves heap before it is allocated. The console leaves room for the commands of clients, but
   * always gets enough for a few small requests.
   *
   * @return whether there is room; if not, nothing is reserved
   */
  boolean tryReserve(long bytes);

  void release(long bytes);

  /** The heap that an array or a string of this length takes. */
  long sizeOf(int length);

  /** The name of the setting that raises the limits of the heap. */
  String setting();
}
