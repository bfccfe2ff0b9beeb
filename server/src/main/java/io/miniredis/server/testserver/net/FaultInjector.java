package io.miniredis.server.testserver.net;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Timeouts;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.net.ConnectionInterceptor;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.testserver.usage.ClientUsage;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The faults of a server. Each connection has a {@link FaultHandler} only while a fault is set, so
 * faults cost nothing otherwise. Thread-safe.
 */
public final class FaultInjector implements ConnectionInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(FaultInjector.class);
  private static final long TIMEOUT_SECONDS = 10; // a loop may be busy with a very slow command

  private final Engine engine;
  private final ClientUsage usage;
  private final List<FaultRule> rules = new CopyOnWriteArrayList<>(); // those not closed

  public FaultInjector(Engine engine, ClientUsage usage) {
    this.usage = usage;
    this.engine = engine;
  }

  /**
   * The interface for tests.
   *
   * @param hasEnded whether the server has stopped for good
   */
  public Faults faults(FaultTracker tracker, BooleanSupplier hasEnded) {
    return new ServerFaults(engine.commands(), engine.sessionRegistry(), this, tracker, hasEnded);
  }

  @Override
  public void accepted() {
    usage.connected();
  }

  /** Resets a new connection if a fault says so. */
  @Override
  public boolean refuse(Channel channel) {
    boolean refused = rules.stream().anyMatch(FaultRule::hitsConnection);
    if (refused) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
      channel.close();
    }
    return refused;
  }

  /** The active faults, in the order in which they were set. */
  List<FaultRule> active() {
    return rules.stream().filter(rule -> !rule.isOver()).toList();
  }

  /** Sets a fault. It applies to all commands sent after this method returns. */
  Fault set(CommandFaultScope scope, FaultAction action, FaultTracker.Expectation firing) {
    FaultRule rule = new FaultRule(this, scope, action, firing);
    if (scope.chance != CommandFaultScope.ALWAYS) {
      LOG.info("fault set: {}", rule); // with its seed, to reproduce a failed test
    }
    rules.add(rule);
    Timeouts.completeOnTimeout(
            update().thenApply(done -> true), false, TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
    return rule;
  }

  void close(Collection<FaultRule> some) {
    some.forEach(FaultRule::markClosed);
    rules.removeAll(some);
    update();
  }

  /** Closes all faults, also those that have reached their number of times. */
  void clear() {
    close(List.copyOf(rules));
  }

  /** Applies a change of the faults to all connections. */
  CompletableFuture<Void> update() {
    return CompletableFuture.allOf(
        engine.sessionRegistry().all().stream()
            .map(session ->
                CompletableFuture.runAsync(
                    () -> intercept(session), task -> execute(session, task)))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Applies the current faults to a connection, new or not. */
  @Override
  public void intercept(Session session) {
    ChannelPipeline pipeline = NetworkServer.channelOf(session).pipeline();
    FaultHandler handler = pipeline.get(FaultHandler.class);
    if (handler != null) {
      handler.proceed();
    } else if (pipeline.channel().isOpen()
        && !active().isEmpty()
        && !session.clientConnection().isConsole()) {
      pipeline.addBefore(
          pipeline.lastContext().name(), null, new FaultHandler(this, engine, session));
    }
  }

  /** Runs a task on the event loop of a connection, unless the server is shutting down. */
  static void execute(Session session, Runnable task) {
    try {
      session.clientConnection().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("the event loop of client {} has ended", session.id(), e);
    }
  }
}
