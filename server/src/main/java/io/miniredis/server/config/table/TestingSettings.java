package io.miniredis.server.config.table;

import static io.miniredis.server.config.table.Setting.Trait.EFFECTIVE;
import static io.miniredis.server.config.table.Setting.Trait.HIDDEN;
import static io.miniredis.server.config.table.Setting.Trait.IMMUTABLE;

import io.miniredis.server.config.type.ProtectedActionPolicy;
import io.miniredis.server.config.type.RedisRelease;
import io.miniredis.server.config.type.SettingValidators;

/** Rows of {@link Settings}: features for tests. Redis has none of them. */
public interface TestingSettings {
  SettingTable TESTING = new SettingTable("Tests");

  /** Without tls-cert-file, use a certificate for localhost that is made at the start. */
  Setting<Boolean> TLS_SELF_SIGNED =
      TESTING.bool("tls-self-signed", false).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Maximum commands in the journal; 0 disables it. */
  Setting<Integer> JOURNAL_MAX_LEN =
      TESTING.count("journal-max-len", 0).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Maximum bytes of the journal. */
  Setting<Long> JOURNAL_MAX_BYTES =
      TESTING.memory("journal-max-bytes", 8 << 20, 1).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Let a test pass although no client has connected to its server. */
  Setting<Boolean> ALLOW_UNUSED =
      TESTING.bool("allow-unused", false).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Version of Redis to report; later commands and options are refused. */
  Setting<String> EMULATED_VERSION =
      TESTING
          .text(
              "emulated-version",
              "",
              "5.0 to 8.12, such as 7, 6.2 or 6.2.14",
              RedisRelease::validate)
          .with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Be Redis Stack: its types in a version before 8.0, and its error texts for indexes. */
  Setting<Boolean> EMULATED_STACK =
      TESTING.bool("emulated-stack", false).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Makes random choices and the order of unordered replies repeat; empty disables this. */
  Setting<String> RANDOM_SEED =
      TESTING
          .text("random-seed", "", "an integer", SettingValidators::seed)
          .with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Clients that may use the TEST.* commands. */
  Setting<ProtectedActionPolicy> ENABLE_TEST_COMMANDS =
      TESTING
          .oneOf("enable-test-commands", ProtectedActionPolicy.NO)
          .with(IMMUTABLE, HIDDEN, EFFECTIVE);
}
