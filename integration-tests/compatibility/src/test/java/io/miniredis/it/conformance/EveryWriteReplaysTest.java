package io.miniredis.it.conformance;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.digest.DataDigest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replaying the log of any write gives the same data. The writes are the {@link WriteCases}. After
 * each, the {@link DataDigest} of a master is compared with that of its replica.
 */
@Tag("slow")
class EveryWriteReplaysTest {
  /** The commands that need no case in which they change data, with the reasons. */
  private static final Map<String, String> EXCEPTIONS =
      Map.of(
          "PUBLISH", "replicates only a message",
          "SPUBLISH", "replicates only a message",
          "PFCOUNT", "only caches its estimate",
          "PFDEBUG", "only changes the encoding",
          "FT.CONFIG SET", "changes a setting of one server",
          "XCFGSET", "the digest leaves out idempotent ids and their settings",
          "XIDMPRECORD", "the digest leaves out idempotent ids and their settings",
          "TRIMSLOTS", "needs a cluster");

  /** The settings of a case that apply. The replica keeps its defaults, and so other encodings. */
  private static final Pattern ENCODING = Pattern.compile("listpack|intset|sparse|^stream-");

  private final List<String> differences = new ArrayList<>();
  private final Set<String> changedData = new HashSet<>();
  private final Set<String> emptiedItsKey = new HashSet<>();
  private final MiniRedis migrationTarget = MiniRedis.builder().start();
  private ReplayedServer server;
  private ComparedServer clients;
  private int waiters;

  @BeforeEach
  void start() throws IOException {
    server = new ReplayedServer();
    clients = new ComparedServer(server);
  }

  @AfterEach
  void stop() throws IOException {
    try (migrationTarget;
        ReplayedServer closed = server) {
      clients.close();
      assertThat(closed.hasSynchronizedOnce()).as("the replica has replayed all writes").isTrue();
    }
  }

  @Test
  void everyWriteHasACaseThatChangesDataAndIsReplayed() throws IOException {
    for (Case test : WriteCases.ALL) {
      run(test, KeyState.PROTECTED, false);
    }

    assertThat(differences).isEmpty();
    assertThat(WriteCases.commands())
        .filteredOn(spec -> !changedData.contains(spec.name()))
        .extracting(CommandSpec::name)
        .as("writes that change no data in any case: add one to writes.case")
        .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.keySet());
  }

  @Test
  void everyWriteThatRemovesElementsIsReplayedWhenItEmptiesItsKey() throws IOException {
    Set<String> remaining =
        CommandCatalogue.rows().stream()
            .filter(row -> CommandMetadata.ofRow(row).specs().contains("delete"))
            .map(CommandCatalogue.Row::of)
            .filter(row -> Set.of("hash", "list", "set", "sorted-set").contains(row.group()))
            .map(CommandCatalogue.Row::name)
            .collect(toCollection(HashSet::new));
    assertThat(remaining).contains("HDEL", "LMOVEM", "SPOP", "BZMOVE");

    for (Case test : WriteCases.ALL) {
      if (WriteCases.writes(test).anyMatch(write -> remaining.contains(write.words().getFirst()))) {
        run(test, KeyState.ONLY_NAMED_ELEMENTS, false);
        remaining.removeAll(emptiedItsKey);
      }
    }

    assertThat(differences).isEmpty();
    assertThat(remaining).as("writes that empty their key in no case").isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PROTECTED")
  void writesAreReplayedInOtherStatesOfTheirKeys(KeyState state) throws IOException {
    for (Case test : WriteCases.sample()) {
      run(test, state, false);
    }

    assertThat(differences).isEmpty();
    assertThat(changedData).isNotEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void writesAreReplayedWithOneKeyForAllTheirKeys(KeyState state) throws IOException {
    for (Case test : WriteCases.sample()) {
      if (hasSeveralKeys(test)) {
        run(test, state, true);
      }
    }

    assertThat(differences).isEmpty();
    assertThat(changedData).isNotEmpty();
  }

  private boolean hasSeveralKeys(Case test) throws IOException {
    for (Step.Command write : WriteCases.writes(test).toList()) {
      if (server.keys(write.words()).size() > 1) {
        return true;
      }
    }
    return false;
  }

  /** Runs the writes of a case, up to the first one after which the replica differs. */
  private void run(Case test, KeyState state, boolean oneKey) throws IOException {
    clients.begin(
        2,
        test.settings().entrySet().stream()
            .filter(setting -> ENCODING.matcher(setting.getKey()).find())
            .collect(toMap(Map.Entry::getKey, Map.Entry::getValue)));
    clients.define("target", "" + migrationTarget.port());
    try {
      for (Step step : test.steps()) {
        String difference = run(step, state, oneKey);
        if (difference != null) {
          differences.add("%s, keys %s: %s".formatted(test.place(), state, difference));
          return;
        }
      }
    } finally {
      clients.end();
    }
  }

  private @Nullable String run(Step step, KeyState state, boolean oneKey) throws IOException {
    if (step instanceof Step.Elapse elapse) {
      server.advance(elapse.time());
    } else if (step instanceof Step.Waits waits && state == KeyState.PROTECTED && !oneKey) {
      block(waits);
    } else if (step instanceof Step.Command command) {
      CommandSpec spec = WriteCases.spec(command.words());
      if (spec != null && WriteCases.mayWrite(command)) {
        return write(spec, command, state, oneKey);
      }
      if (WriteCases.prepares(command)) {
        send(command, command.modifiers(), command.words());
      }
    }
    return null;
  }

  /** Blocks a client for a later write to serve. It may stay blocked, so it is a new one. */
  private void block(Step.Waits waits) {
    CommandSpec spec = WriteCases.spec(waits.words());
    if (spec != null && spec.is(CommandFlag.BLOCKING) && WriteCases.isWrite(spec)) {
      Step own = new Step.Waits("waiter" + waiters++, waits.text(), waits.words());
      assertThat(clients.outcome(own).failure()).as(waits.text()).isNull();
    }
  }

  /**
   * Runs a write; with {@code oneKey}, once for each of its keys in place of all of them. A run
   * that departs from the case is undone, so that later writes find the data that the case gives
   * them.
   */
  private @Nullable String write(
      CommandSpec spec, Step.Command command, KeyState state, boolean oneKey) throws IOException {
    List<String> keys = server.keys(command.words());
    if (!oneKey && (state == KeyState.UNTOUCHED || state == KeyState.PROTECTED)) {
      return compareAfter(spec, command, command.words(), keys, state);
    }
    for (List<String> words :
        oneKey ? withOneKey(command.words(), keys) : List.of(command.words())) {
      prepare(command, KeyState.SAVE);
      String difference = compareAfter(spec, command, words, server.keys(words), state);
      if (difference != null) {
        return difference;
      }
      prepare(command, KeyState.RESTORE);
    }
    sendWithoutBlocking(spec, command, command.words());
    return null;
  }

  private static List<List<String>> withOneKey(List<String> words, List<String> keys) {
    return keys.size() < 2
        ? List.of()
        : keys.stream()
            .map(key -> words.stream().map(word -> keys.contains(word) ? key : word).toList())
            .toList();
  }

  /** Runs a write with its keys in a state. Returns how the replica then differs, or null. */
  private @Nullable String compareAfter(
      CommandSpec spec, Step.Command command, List<String> words, List<String> keys, KeyState state)
      throws IOException {
    if (!spec.name().equals("BLESS SET")) { // it changes only a key that is not protected
      prepare(command, state.script(keys, words));
    }
    server.advance(KeyState.DELAY);
    DataDigest before = server.digest();
    boolean existed = state == KeyState.ONLY_NAMED_ELEMENTS && firstExists(command, keys);
    sendWithoutBlocking(spec, command, words);
    if (!server.digest().equals(before)) {
      changedData.add(spec.name());
    }
    if (existed && !firstExists(command, keys)) {
      emptiedItsKey.add(spec.name());
    }
    List<String> types = server.differences();
    return types.isEmpty() ? null : "%s differ after %.200s".formatted(types, words);
  }

  private void prepare(Step step, List<String> script) {
    Reply reply = send(step, Modifiers.NONE, script);
    assertThat(reply.type()).as("%s for %s", reply, step.text()).isNotEqualTo('-');
  }

  private void sendWithoutBlocking(CommandSpec spec, Step.Command command, List<String> words) {
    if (spec.is(CommandFlag.BLOCKING)) {
      send(command, Modifiers.NONE, List.of("MULTI"));
      send(command, command.modifiers(), words);
      send(command, Modifiers.NONE, List.of("EXEC"));
    } else {
      send(command, command.modifiers(), words);
    }
  }

  private boolean firstExists(Step step, List<String> keys) {
    return !keys.isEmpty()
        && send(step, Modifiers.NONE, List.of("EXISTS", keys.getFirst())).string().equals("1");
  }

  /** Sends a command on the connection of a step, and returns its reply. */
  private Reply send(Step step, Modifiers modifiers, List<String> words) {
    Outcome outcome =
        clients.outcome(
            new Step.Command(step.conn(), step.text(), modifiers, words, Step.Expected.NOTHING));
    assertThat(outcome.failure()).as(step.text()).isNull();
    return outcome.replies().getLast();
  }
}
