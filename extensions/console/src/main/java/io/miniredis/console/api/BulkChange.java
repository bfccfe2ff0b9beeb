package io.miniredis.console.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command for each key or job that a scan finds, up to the {@code limit} of the request.
 * That is the count which the user has confirmed. If the user has seen all their names, the request
 * has them as {@code only}, and no other key or job is changed.
 */
final class BulkChange implements CursorWalk.Visitor {
  private final RoutingClient client;
  private final Predicate<RespValue> isVisible;
  private final Function<String, List<String>> command;
  private final UnaryOperator<RespValue> nameOf;
  private final @Nullable Set<String> only;
  private final int limit;
  private boolean stopped;
  private boolean skipped;
  private long changed;
  private long failed;
  private String error = "";

  /**
   * Creates a change.
   *
   * @param nameOf returns the name or id in an element of the scan
   * @param command makes a command that replies with the number of its changes
   */
  BulkChange(
      UserRequest request,
      Predicate<RespValue> isVisible,
      UnaryOperator<RespValue> nameOf,
      Function<String, List<String>> command) {
    this.client = request.client();
    this.limit =
        request.parameters().has("limit")
            ? request.parameters().number("limit")
            : Integer.MAX_VALUE;
    this.only =
        request.parameters().has("only") ? Set.copyOf(request.parameters().command("only")) : null;
    this.isVisible = isVisible;
    this.nameOf = nameOf;
    this.command = command;
  }

  @Override
  public void visit(List<RespValue> found) throws IOException {
    List<List<String>> commands = new ArrayList<>();
    for (RespValue name : found.stream().filter(isVisible).map(nameOf).toList()) {
      if (only != null && !only.contains(name.text())) {
        skipped = true;
      } else if (changed + failed + commands.size() >= limit) {
        stopped = true;
      } else if (name.omitted() == 0) {
        commands.add(command.apply(name.text()));
      } else {
        fail("A name is too long for the console.");
      }
    }
    for (RespValue reply : client.pipeline(commands.subList(0, Math.min(1, commands.size())))) {
      count(reply); // alone, since a replica closes the connection after its refusal
    }
    for (RespValue reply : client.pipeline(commands.stream().skip(1).toList())) {
      count(reply);
    }
  }

  @Override
  public boolean hasStopped() {
    return stopped;
  }

  private void count(RespValue reply) {
    if (reply.text().startsWith("READONLY")) {
      reply.orRefuse();
    } else if (reply.isError()) {
      fail(reply.text());
    }
    changed += reply.number();
  }

  private void fail(String message) {
    failed++;
    error = message;
  }

  @Override
  public Map<String, Object> report() {
    return Map.of(
        "changed", changed, "failed", failed, "error", error, "stopped", stopped || skipped);
  }
}
