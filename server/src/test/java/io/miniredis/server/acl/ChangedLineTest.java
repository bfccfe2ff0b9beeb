package io.miniredis.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a changed line of the files does to a user of a group: docs/guides/security.md. */
class ChangedLineTest {
  private final Users users = new LocalEngine().engine.users();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case | user | old line | in force | new line | result
          a new line applies whole | app | | off >b +set | on >a +get | on >a +get
          a new user without a password | app | | | on nopass | on nopass
          a removed line | app | on >a | on >b | |
          only the rights | app | on >a | off >b +set | on >a +get | off >b +get
          only the passwords | app | on >a | off >b +set | on >c | off >c +set
          only the state | app | on >a | on >b +set | off >a | off >b +set
          another order is no change | app | on >a >b | on >a >b >c | on >b >a | on >a >b >c
          a revoked password beside a new one | app | on >a | on >b | on >a >c | on >c
          only revoked passwords are left | app | on >a >b | on >b >c | on >a | on >c
          no password is not nopass | app | on >a >b | on >b | on >a | on
          all passwords are removed | app | on >a | on >a >b | on | on
          a deleted user with new rights | app | on >a | | on >a +get |
          a deleted user with fewer passwords | app | on >a >b | | on >a |
          a deleted user with nopass | app | on >a | | on nopass |
          a deleted user with a new password | app | on >a +get | | on >a >b +get | on >b +get
          nopass by command gets no rights | app | on >a | on nopass | on >a +@all | on >a +@all
          nopass by command is not enabled | app | off >a | off nopass | on >a | on >a
          a password by command stays | app | on nopass | on >a | on nopass +get | on >a +get
          nopass keeps the password | app | on >a | on >a | on nopass +get | on >a +get
          also while disabled | app | on >a | on >a | off nopass | off >a
          and if all are revoked | app | on >a | on | on nopass +get | on +get
          a guest is enabled again | app | off | off | on nopass | on nopass
          the default user is not | default | off | off | on >a | off >a
          more for a guest | default | on nopass | on nopass | on nopass +get | on nopass +get
          no administration for strangers | default | on nopass | on nopass | on nopass +@all -debug | on nopass
          nor by a selector | default | on nopass | on nopass | on nopass (+acl) | on nopass
          """)
  void onlyWhatHasChangedApplies(
      String name,
      String user,
      @Nullable String oldLine,
      @Nullable String inForce,
      @Nullable String newLine,
      @Nullable String result)
      throws AclRuleException {
    assertThat(
            UsersOfFiles.afterChange(
                users, line(user, oldLine), line(user, newLine), line(user, inForce), List.of()))
        .isEqualTo(line(user, result));
  }

  private String line(String user, @Nullable String rules) throws AclRuleException {
    return rules == null ? "" : users.changedLine(user, "", List.of(rules.split(" ")));
  }
}
