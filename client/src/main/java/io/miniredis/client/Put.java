package io.miniredis.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A put of one or more encoded jobs, as a {@link PutInterceptor} sees it. It is immutable.
 *
 * <p>It carries a token, by which the server recognizes it for two minutes. So it can be sent again
 * after a lost reply, even if its job has finished meanwhile.
 */
public interface Put {

  /**
   * Whether the jobs are children of a {@linkplain Steps#gather gather}. They can have a group, a
   * priority, costs and headers, and are {@linkplain PutOptions#withImmediate immediate}. The
   * server puts and numbers them when it suspends their parent, so {@link #ids} and {@link #send}
   * give no IDs. If the gather has to wait for room, interceptors see them again.
   */
  boolean isGather();

  /** The name of the queue. */
  String queue();

  /** The encoded payloads, which must not be changed. */
  List<byte[]> payloads();

  /** The options of all its jobs. */
  PutOptions options();

  /** Returns the same put with other options. */
  Put withOptions(PutOptions options);

  /** The IDs that the jobs will have; empty if the server is to number them. */
  List<String> ids();

  /**
   * Passes the put to the next interceptor. After the last one it is sent, and repeated {@linkplain
   * PutOptions#withRetryFor for a while} if no server accepts it. The future completes on a network
   * thread.
   *
   * @return the IDs of the jobs; empty if the ID of the options is taken
   * @throws IllegalStateException in another thread than the caller's, if further interceptors
   *     follow
   */
  CompletableFuture<List<String>> send();
}
