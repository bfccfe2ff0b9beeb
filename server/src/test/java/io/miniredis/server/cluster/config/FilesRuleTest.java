package io.miniredis.server.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.engine.LocalEngine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the files of three members change: docs/guides/security.md. */
class FilesRuleTest {
  private static final NodeAddress MEMBER = NodeAddress.parse("127.0.0.1:7000");

  private final Users users = new LocalEngine().engine.users();
  private final ConfigLines syntax = new ConfigLines(users);
  private final GroupState state =
      ClusterLayout.withoutSlots(MEMBER, List.of(MEMBER), null).beforeBootstrap(1).copy();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case | the files before | in force before | the files now | in force now
          unchanged files | app on >a | app on >b | app on >a | app on >b
          a new password | app on >a | app on >b | app on >c | app on >c
          a removed user | app on >a | app on >b -get | |
          a user of a command | | app on >b | | app on >b
          a deleted user | app on >a | | app on >a |
          no password | app on >a | app on >a | app on nopass +get | app on >a +get
          disabled | app on >a | app on >a | app off nopass | app off >a
          no passwords at all | app on >a | app on >a | app off | app off
          all passwords revoked | app on >a | app on | app on nopass +get | app on +get
          a guest is enabled again | app off | app off | app on nopass | app on nopass
          more for a guest | default on nopass | default on nopass | default on nopass +get | default on nopass +get
          strangers as administrators | default on nopass | default on nopass | default on nopass +@all -debug | default on nopass
          the same by a selector | default on nopass | default on nopass | default on nopass (+acl) | default on nopass
          a new user without one | | | app on nopass | app on nopass
          requirepass | pass a | default on >b >c +get | pass d | default on >d ~* &* +@all
          no requirepass | pass a | default on >a | | default on >a ~* &* +@all
          opened by a command | pass a | default on nopass +get | | default on nopass +get
          requirepass while off | pass a | default off >a | pass b | default off >b ~* &* +@all
          no default line | default off | default off | | default off ~* &* +@all
          enabled again | default off | default off | default on >a | default off >a
          more for strangers | default on nopass | default on nopass | default on nopass ~* &* +@all | default on nopass
          requirepass beside a line | pass a; default on >a | default on >a | pass b; default on >a | default on >a
          a line instead | pass a | default on >a | default on >b | default on >b
          requirepass instead | default on >a | default on >a | pass b | default on >b ~* &* +@all
          both change | pass a; default on >a | default on >a | pass b; default on >c | default on >c
          """)
  void theFilesOfAMajorityPropose(
      String name,
      @Nullable String before,
      @Nullable String inForce,
      @Nullable String now,
      @Nullable String expected) {
    state.files = syntax.resultOf(lines(before));

    assertThat(apply(inForce, now, now, before)).isEqualTo(withDefault(lines(expected)));
  }

  @Test
  void aMinorityChangesNothingEvenIfTheOthersAreDown() {
    state.files = syntax.resultOf(lines("app on >a"));

    assertThat(apply("app on >a", "app on >b", "app on >c", "app on >a"))
        .containsAllEntriesOf(lines("app on >a"));
    assertThat(apply("app on >a", "app on >b")).containsAllEntriesOf(lines("app on >a"));
  }

  @Test
  void aSavedLineUndoesNothingButARollbackToItIsAChange() {
    state.files = syntax.resultOf(lines("app on >a"));
    save(0, "app on >b");
    save(1, "app on >b");

    assertThat(apply("app on >c", "app on >b", "app on >b"))
        .containsAllEntriesOf(lines("app on >c"));
    assertThat(apply("app on >c", "app on >d", "app on >d"))
        .containsAllEntriesOf(lines("app on >d"));
    assertThat(apply("app on >d", "app on >b", "app on >b"))
        .containsAllEntriesOf(lines("app on >b"));
  }

  @Test
  void aSavedLineThatAnotherMemberGetsFromTheDeploymentIsAChange() {
    state.files = syntax.resultOf(lines("app on >a"));
    save(0, "app on >b");

    assertThat(apply("app on >c", "app on >b", "app on >b"))
        .containsAllEntriesOf(lines("app on >b"));
  }

  private void save(int member, String users) {
    new FilesRule(syntax, Map.of(), 3).save(state, address(member), 0, lines(users));
  }

  private static NodeAddress address(int member) {
    return new NodeAddress(MEMBER.host(), MEMBER.port() + member);
  }

  private Map<String, String> apply(@Nullable String inForce, @Nullable String... files) {
    Map<String, String> result = withDefault(lines(inForce));
    Map<NodeAddress, FilesRule.Files> running = new HashMap<>();
    for (String each : files) {
      running.put(address(running.size()), FilesRule.Files.of(syntax, 0, lines(each)));
    }
    new FilesRule(syntax, running, 3).apply(state, key -> true, result);
    return result;
  }

  private Map<String, String> withDefault(Map<String, String> lines) {
    lines.putIfAbsent(ConfigLines.DEFAULT_USER, users.unconfiguredLine());
    return lines;
  }

  /** Users with their rules, separated by semicolons; {@code pass} stands for requirepass. */
  private Map<String, String> lines(@Nullable String text) {
    Map<String, String> lines = new HashMap<>();
    for (String each : text == null || text.isEmpty() ? new String[0] : text.split("; ")) {
      List<String> words = List.of(each.split(" "));
      if (words.get(0).equals("pass")) {
        lines.put(ConfigLines.REQUIREPASS, "requirepass " + Users.ruleOfRequirepass(words.get(1)));
      } else {
        lines.put(
            ConfigLines.keyOf(words.get(0)),
            syntax.changed(words.get(0), "", words.subList(1, words.size())));
      }
    }
    return lines;
  }
}
