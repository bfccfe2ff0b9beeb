package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.conformance.WriteCoverage.Form;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.CommandFlag;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes the leader of a replication group log every write command, in each {@link Form}. It runs
 * the {@linkplain WriteCases#sample sample} of the cases, and then those that have what the {@link
 * WriteCoverage} still lacks. A command counts if the leader accepts it, and its replication offset
 * grows.
 *
 * <p>A case starts on an empty group in each form. Time is not advanced, and no client blocks.
 */
public final class EveryWrite implements AutoCloseable {
  private static final Pattern OFFSET = Pattern.compile("master_repl_offset:(\\d+)");

  private record Leader(int port) implements TestServer {
    @Override
    public int timeoutMillis() {
      return 90_000;
    }

    @Override
    public void close() {}
  }

  private final WriteCoverage coverage;
  private final Runnable check;
  private final ComparedServer clients;
  private final RawConnection admin;
  private final MiniRedis migrationTarget;

  /** The steps of the current case that were logged when they ran alone. */
  private final Set<Step> loggedAlone = new HashSet<>();

  /**
   * Connects to a leader.
   *
   * @param featureVersion the active one. Later commands are sent too, but need not be logged
   * @param check runs after each form of a case, while the group has its data
   */
  public EveryWrite(int port, int featureVersion, Runnable check) throws IOException {
    Leader leader = new Leader(port);
    this.coverage = new WriteCoverage(featureVersion);
    this.check = check;
    clients = new ComparedServer(leader);
    admin = new RawConnection(port, leader.timeoutMillis());
    migrationTarget = MiniRedis.builder().start();
  }

  /** Runs the cases, which delete all data. Fails unless the log then has every command. */
  public void run() {
    List<Case> sample = WriteCases.sample();
    sample.forEach(test -> run(test, true));
    WriteCases.ALL.stream()
        .filter(test -> !sample.contains(test))
        .sorted(Comparator.comparing(EveryWrite::commandCount))
        .forEach(test -> run(test, false));
    coverage.assertComplete();
  }

  private static int commandCount(Case test) {
    return WriteCases.writes(test).mapToInt(write -> write.modifiers().repeat()).sum();
  }

  private void run(Case test, boolean isSampled) {
    loggedAlone.clear();
    for (Form form : Form.values()) {
      Step last = lastStep(test, form, isSampled);
      try {
        if (last != null) {
          play(test.steps().subList(0, test.steps().lastIndexOf(last) + 1), form);
        }
      } catch (IOException | AssertionError e) {
        throw new AssertionError(test.place() + ", " + form + ": " + e.getMessage(), e);
      }
    }
  }

  /** How far a case runs in a form; null for not at all. */
  private @Nullable Step lastStep(Case test, Form form, boolean isSampled) {
    return WriteCases.writes(test)
        .filter(write ->
            isSampled
                ? form == Form.ALONE || coverage.wants(form, write)
                : coverage.needs(form, write))
        .reduce((earlier, later) -> later)
        .orElse(null);
  }

  private void play(List<Step> steps, Form form) throws IOException {
    clients.begin(2, Map.of());
    clients.define("target", "" + migrationTarget.port());
    for (Step step : steps) {
      if (step instanceof Step.Command command && WriteCases.mayWrite(command)) {
        write(command, form);
      } else if (step instanceof Step.Command command && WriteCases.prepares(command)) {
        call(command, command.modifiers(), words(command, form));
      }
    }
    check.run();
    clients.end();
  }

  private void write(Step.Command write, Form form) throws IOException {
    List<String> words = words(write, form);
    switch (form) {
      case ALONE -> {
        long bytes = send(write, write.modifiers(), words);
        coverage.record(form, write, bytes > 0);
        if (bytes > 0) {
          loggedAlone.add(write);
        }
        if (bytes > Effects.KEPT && write.modifiers().repeat() == 1) {
          coverage.record(Form.LONG_VALUE, write, true);
        }
      }
      case LONG_KEYS -> {
        // Repetitions would take megabytes.
        Modifiers modifiers = write.modifiers().repeat() > 1 ? Modifiers.NONE : write.modifiers();
        boolean isLogged = send(write, modifiers, words) > 0;
        coverage.record(form, write, isLogged && !words.equals(write.words()));
      }
      case IN_A_TRANSACTION -> {
        if (write.modifiers().save() == null) {
          Reply reply = transaction(write, write.modifiers(), words, true);
          coverage.record(form, write, reply.type() != '-' && loggedAlone.contains(write));
        } else {
          send(write, write.modifiers(), words); // later steps need its reply
        }
      }
      case LONG_VALUE, MANY_ELEMENTS -> {
        if (coverage.wants(form, write)) {
          coverage.record(form, write, isOneLogged(write, largeCommands(words, form)));
        }
        send(write, write.modifiers(), words); // for the rest of the case
      }
    }
  }

  private List<List<String>> largeCommands(List<String> words, Form form) throws IOException {
    return form == Form.LONG_VALUE
        ? LargeWrites.withALongValue(words, admin.keys(words))
        : LargeWrites.withManyElements(words);
  }

  private boolean isOneLogged(Step.Command write, List<List<String>> commands) throws IOException {
    for (List<String> command : commands) {
      if (send(write, Modifiers.NONE, command) > 0) {
        return true;
      }
    }
    return false;
  }

  private List<String> words(Step.Command command, Form form) throws IOException {
    return form == Form.LONG_KEYS
        ? LargeWrites.withLongKeys(command.words(), admin.keys(command.words()))
        : command.words();
  }

  /**
   * Sends a write; a blocking one in a transaction of its own, where it does not block. Returns the
   * bytes by which the log has grown, or 0 after an error.
   */
  private long send(Step.Command write, Modifiers modifiers, List<String> words)
      throws IOException {
    long before = offset();
    Reply reply =
        WriteCases.spec(write.words()).is(CommandFlag.BLOCKING)
            ? transaction(write, modifiers, words, false)
            : call(write, modifiers, words);
    return reply.type() == '-' ? 0 : offset() - before;
  }

  private Reply transaction(
      Step step, Modifiers modifiers, List<String> words, boolean withOthers) {
    call(step, Modifiers.NONE, List.of("MULTI"));
    if (withOthers) {
      call(step, Modifiers.NONE, List.of("INCR", "transactions"));
    }
    call(step, modifiers, words);
    Reply replies = call(step, Modifiers.NONE, List.of("EXEC"));
    return replies.items() == null ? replies : replies.list().getLast();
  }

  /** Sends a command on the connection of a step, and returns its reply. */
  private Reply call(Step step, Modifiers modifiers, List<String> words) {
    Outcome outcome =
        clients.outcome(
            new Step.Command(step.conn(), step.text(), modifiers, words, Step.Expected.NOTHING));
    assertThat(outcome.failure()).as(step.text()).isNull();
    return outcome.replies().getLast();
  }

  private long offset() throws IOException {
    String info = admin.call("INFO", "replication").reply().string();
    return Long.parseLong(OFFSET.matcher(info).results().findFirst().orElseThrow().group(1));
  }

  @Override
  public void close() throws IOException {
    try (migrationTarget;
        admin;
        clients) {
      clients.end();
    }
  }
}
