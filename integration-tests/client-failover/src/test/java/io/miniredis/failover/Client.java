package io.miniredis.failover;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What an application does with a client. It repeats a call that throws. */
interface Client {
  /** The timeout of a blocking command, which is below those of the clients. */
  int BLOCK_SECONDS = 2;

  /** Appends to a list. */
  void push(String key, String value) throws Exception;

  /** Waits for the first element of a list; null at the timeout. */
  @Nullable String pop(String key) throws Exception;

  /** Subscribes to a channel. It may return at once, or never. */
  void subscribe(String channel, Consumer<String> listener) throws Exception;
}
