package io.miniredis.client.internal.worker;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.atomic.AtomicInteger;

/** The default names of workers: {@code host:pid:number}. */
final class WorkerName {
  private static final String PROCESS = host() + ":" + ProcessHandle.current().pid() + ":";
  private static final AtomicInteger CREATED = new AtomicInteger();

  private WorkerName() {}

  static String next() {
    return PROCESS + CREATED.incrementAndGet();
  }

  /** Returns the host name, from the environment if possible, since a lookup may block on DNS. */
  private static String host() {
    String host = System.getenv("HOSTNAME");
    try {
      return host == null ? InetAddress.getLocalHost().getHostName() : host;
    } catch (UnknownHostException e) {
      return "unknown";
    }
  }
}
