package io.miniredis.client.internal.queue;

import java.util.concurrent.CompletableFuture;

/** The {@link FrameworkSupport} of one queue. */
record QueueSupport(ClientState client, String queue) implements FrameworkSupport {
  @Override
  public boolean hasConnected() {
    return client.connections().hasConnected();
  }

  @Override
  public PutProbes.Check writeCheck() {
    return client.probes().ofWrites(queue);
  }

  @Override
  public CompletableFuture<?> whenRecovered() {
    return writeCheck()
        .whenAnswered()
        .thenCompose(answered -> client.declarations().restore(queue));
  }
}
