package io.miniredis.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.settings.ConfigException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files, and the errors of invalid ones. */
class ConfigFileTest {
  @TempDir private Path dir;

  private static Config load(String text) {
    Config config = new Config();
    config.load(ConfigFile.read("redis.conf", stream(text)));
    return config;
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(SurrogateEscape.encode(text));
  }

  private static void refused(String error, String text) {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> load(text))
        .withMessage(error);
  }

  private Path write(String name, String text) throws IOException {
    Path file = dir.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  @Test
  void commentsAndEmptyLinesAreSkipped() {
    assertThat(ConfigFile.read("redis.conf", stream("# a\n\n  \t\r\n  # b\n PORT 1 \n#\nhz 5")))
        .containsExactly(
            new ConfigDirective("redis.conf:5", "port", List.of("1")),
            new ConfigDirective("redis.conf:7", "hz", List.of("5")));
  }

  @Test
  void namesMayBeQuotedAndInAnyCase() {
    Config config = load("\"port\" 2\r\nTimeOut \"3\"\r\n");
    assertThat(config.integer(Settings.PORT)).isEqualTo(2);
    assertThat(config.integer(Settings.TIMEOUT)).isEqualTo(3);
  }

  @Test
  void theLastLineOfASettingCounts() {
    assertThat(load("port 1\nport 2").integer(Settings.PORT)).isEqualTo(2);
    assertThat(load("replica-priority 1\nslave-priority 2").integer(Settings.REPLICA_PRIORITY))
        .isEqualTo(2);
  }

  @Test
  void saveLinesAccumulateAndAnEmptyOneResets() {
    assertThat(load("").text(Settings.SAVE)).isEqualTo("3600 1 300 100 60 10000");
    assertThat(load("save 900 1\nsave 300 10 60 5").text(Settings.SAVE))
        .isEqualTo("900 1 300 10 60 5");
    assertThat(load("save 900 1\nsave \"\"").text(Settings.SAVE)).isEmpty();
    assertThat(load("save ''\nsave 1 1").text(Settings.SAVE)).isEqualTo("1 1");
    assertThat(load("save 900 1\nsave").text(Settings.SAVE)).isEmpty();
    assertThat(load("save \"900 1 300 5\"").text(Settings.SAVE)).isEqualTo("900 1 300 5");
  }

  @Test
  void linesOfOutputBufferLimitsChangeOneClassEach() {
    assertThat(
            load("client-output-buffer-limit pubsub 1 1 1\nclient-output-buffer-limit normal 2 2 2")
                .text(Settings.CLIENT_OUTPUT_BUFFER_LIMIT))
        .isEqualTo("normal 2 2 2 slave 268435456 67108864 60 pubsub 1 1 1");
  }

  @Test
  void aBinaryPasswordSurvives() {
    byte[] password =
        SurrogateEscape.encode(load("requirepass \"\\xff\\x00\\xc3\"").get(Settings.REQUIREPASS));
    assertThat(password).containsExactly(0xff, 0, 0xc3);
  }

  @Test
  void renamedCommandsAreKept() {
    assertThat(load("rename-command FLUSHALL \"\"\nrename-command Keys x1").renamedCommands())
        .isEqualTo(Map.of("flushall", "", "keys", "x1"));
    refused("redis.conf:1: rename-command keys: wrong number of arguments", "rename-command keys");
  }

  @Test
  void errorsContainFileAndLine() {
    refused("redis.conf:2: unknown setting 'foo'", "port 1\nFoo bar");
    refused("redis.conf:1: unknown setting ''", "\"\"");
    refused(
        "redis.conf:3: port 70000: argument must be between 0 and 65535 inclusive",
        "# comment\n\nport 70000\n");
    refused("redis.conf:1: port 0 \"#\" off: wrong number of arguments", "port 0 '#' off");
    refused("redis.conf:1: port: wrong number of arguments", "port");
    refused("redis.conf:1: bind: wrong number of arguments", "bind");
    refused("redis.conf:2: unbalanced quotes in 'port \"79'", "port 1\n\tport \"79 \n");
    refused(
        "redis.conf:1: appendfilename \"\": appendfilename can't be empty", "appendfilename ''");
    refused(
        "redis.conf:1: unixsocketperm 9: argument couldn't be parsed as an octal number",
        "unixsocketperm 9");
    refused(
        "redis.conf:1: unixsocketperm 7777: argument must be between 0 and 777 inclusive",
        "unixsocketperm 7777");
    refused("redis.conf:1: slaveof a: wrong number of arguments", "slaveof a");
    refused("redis.conf:1: replicaof a b: Invalid master port", "replicaof a b");
    refused(
        "redis.conf:1: supervised x: argument(s) must be one of the following: upstart, systemd,"
            + " auto, no",
        "supervised x");
  }

  @Test
  void errorsContainNoSecrets() {
    refused("redis.conf:1: requirepass: wrong number of arguments", "requirepass hush hush");
    refused("redis.conf:1: unbalanced quotes in 'requirepass ...'", "requirepass \"hush");
    refused("redis.conf:1: unknown setting 'requirpass'", "requirpass hush");
    refused("redis.conf:1: unbalanced quotes in 'requirpass ...'", "requirpass \"hush");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r", "\r\n", "\n"})
  void everyKindOfLineEndEndsAComment(String end) {
    assertThat(
            ConfigFile.read("redis.conf", stream("# a" + end + "requirepass pw" + end + "hz 5\n")))
        .containsExactly(
            new ConfigDirective("redis.conf:2", "requirepass", List.of("pw")),
            new ConfigDirective("redis.conf:3", "hz", List.of("5")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "maxmemory 64mb # small",
        "maxmemory 64mb #small",
        "maxmemory 64mb\t# don't raise it",
        "requirepass hush # hush",
        "requirepass hush #hush",
        "requirepass # hush",
        "bind 127.0.0.1 # local",
        "console-hosts a.example # b.example",
        "save 900 1 # rarely",
        "include more.conf # local settings",
        "rename-command keys \"\" # slow",
        "loadmodule rejson.so # JSON"
      })
  void aCommentAfterAValueIsNamed(String line) {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> load(line))
        .withMessageStartingWith("redis.conf:1: ")
        .withMessageContaining("a comment must be on a line of its own")
        .withMessageNotContaining("hush");
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "#a", "a#b", "a\fb", "a\u00a0b", "caf\udce9"})
  void anUnquotedValueMeansWhatItDoesInRedis(String password) {
    assertThat(load("requirepass " + password).get(Settings.REQUIREPASS)).isEqualTo(password);
    assertThat(load("rename-command keys " + password).nameOf("keys")).isEqualTo(password);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "requirepass\u00a0hush|U+00A0 (no-break space)",
        "requirepass\udca0hush|U+00A0 (no-break space)",
        "masterauth\u3000hush|U+3000 (ideographic space)",
        "user\u00a0anna\u00a0>hush|U+00A0 (no-break space)",
        "\u200brequirepass hush|U+200B (zero width space)",
        "requirepass=hush|not with '='",
        "requirepass:hush|not with ':'",
        "requirepass\"hush\"|unknown setting 'requirepass...'",
        "requirepass\u00a0\"hush|unbalanced quotes in 'requirepass ...'"
      })
  void aWrongSeparatorIsNamedWithoutTheSecret(String line, String error) {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> load(line))
        .withMessageContaining(error)
        .withMessageNotContaining("hush");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"dbfilename", "appenddirname", "dir", "aclfile", "logfile", "tls-key-file"})
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "its file names may have any surrogate")
  void aFileNameInAnotherEncodingIsRefusedWithItsSetting(String setting) {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> load(setting + " caf\udce9"))
        .withMessageStartingWith("redis.conf:1: " + setting + " \"caf\\xe9\": this is not a valid")
        .withMessageContaining("UTF-8");
  }

  @Test
  void unsupportedDirectivesAreRejectedByName() {
    refused(
        "redis.conf:1: loadmodule: modules are not supported, and x.so is not a built-in module",
        "loadmodule x.so");
    refused(
        "redis.conf:1: sentinel: this server cannot be a Sentinel. For automatic failover, run three"
            + " nodes with cluster-nodes, and set sentinel-port for Sentinel clients: see "
            + Docs.URL
            + "docs/guides/high-availability.md",
        "sentinel monitor m 1 2 3");
  }

  @Test
  void anInvalidLineRejectsTheWholeFile() {
    Config config = new Config();
    List<ConfigDirective> directives = ConfigFile.read("redis.conf", stream("port 1\nfoo 2"));
    assertThatExceptionOfType(ConfigException.class).isThrownBy(() -> config.load(directives));
    assertThat(config.integer(Settings.PORT)).isEqualTo(6379);
  }

  @Test
  void settingsWithoutEffectCauseOneWarning() {
    Config config =
        load(
            "activedefrag no\n"
                + "activedefrag yes\n"
                + "tls-port 0\n"
                + "port 2\n"
                + "lua-replicate-commands yes\n"
                + "heap-limit 62%");
    assertThat(config.warnings())
        .containsExactlyInAnyOrder(
            "redis.conf:2: activedefrag is accepted but has no effect: memory is always compacted",
            "redis.conf:5: lua-replicate-commands is obsolete and has no effect",
            "redis.conf:6: heap-limit is obsolete and has no effect");
  }

  @Test
  void harmlessValuesCauseNoWarning() {
    assertThat(load("replica-ignore-maxmemory no").warnings()).isEmpty();
  }

  @Test
  void anUnsupportedValueIsRefusedWithItsLineAndReason() {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> load("port 1\nsocket-mark-id 7"))
        .withMessageStartingWith("redis.conf:2: socket-mark-id 7: not supported: the JVM cannot");
  }

  @Test
  void aLaterLineMayReplaceAnUnsupportedValue() {
    assertThat(load("socket-mark-id 7\nsocket-mark-id 0").warnings()).isEmpty();
  }

  @Test
  void includesAreReadInPlace() throws IOException {
    Path common = write("common.conf", "port 2\ntimeout 3\n");
    Path main = write("main.conf", "port 1\ninclude " + common + "\ntimeout 4\n");
    Config config = new Config();
    config.load(ConfigFile.read(main));
    assertThat(config.integer(Settings.PORT)).isEqualTo(2);
    assertThat(config.integer(Settings.TIMEOUT)).isEqualTo(4);
  }

  @Test
  void patternsIncludeFilesInOrder() throws IOException {
    write("conf.d/20.conf", "port 20");
    write("conf.d/10.conf", "port 10\nhz 11");
    write("conf.d/.hidden.conf", "nonsense");
    write("conf.d/notes.txt", "nonsense");
    Path main =
        write("main.conf", "include " + dir + "/conf.?/*.conf\ninclude " + dir + "/no*/x\n");
    assertThat(ConfigFile.read(main))
        .extracting(ConfigDirective::where)
        .containsExactly(
            dir + "/conf.d/10.conf:1", dir + "/conf.d/10.conf:2", dir + "/conf.d/20.conf:1");
  }

  @Test
  void missingFilesAreReported() throws IOException {
    Path gone = dir.resolve("gone.conf");
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigFile.read(gone))
        .withMessage("cannot read " + gone + ": there is no such file");
    Path main = write("main.conf", "hz 1\ninclude " + gone);
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigFile.read(main))
        .withMessage(main + ":2: include " + gone + ": there is no such file");
    Path directory = write("other.conf", "include " + dir);
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigFile.read(directory))
        .withMessage(directory + ":1: include " + dir + ": this is a directory");
  }

  @Test
  void recursiveIncludesAreRejected() throws IOException {
    Path main = dir.resolve("main.conf");
    Files.writeString(main, "include " + main);
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> ConfigFile.read(main))
        .withMessageContaining("more than 16 levels deep");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hide-user-data-from-log yes",
        "rdb-version-check strict",
        "lazyfree-lazy-user-flush yes",
        "supervised auto",
        "syslog-enabled yes",
        "ignore-warnings ARM64-COW-BUG",
        "locale-collate \"\"",
        "tls-dh-params-file /certs/dh.pem",
        "tls-auto-reload-interval 3600",
        "min-replicas-to-write 1",
        "cluster-config-file /data/nodes.conf",
        "cluster-allow-replica-migration no",
        "cluster-preferred-endpoint-type hostname",
        "cluster-announce-hostname cache-0.cache-headless.default.svc.cluster.local"
      })
  void theUsualLinesOfImagesAndChartsLoad(String line) {
    assertThatNoException().isThrownBy(() -> load(line));
  }

  @Test
  void theFileOfAPackagedServerLoads() throws IOException {
    String text;
    try (InputStream in = ConfigFileTest.class.getResourceAsStream("/config/debian-like.conf")) {
      assertThat(in).isNotNull();
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
    Config config = load(text.replace("@DIR@", dir.toString()));
    assertThat(config.number(Settings.MAXMEMORY)).isEqualTo(256L << 20);
    assertThat(config.get(Settings.MAXMEMORY_POLICY)).isEqualTo(MaxmemoryPolicy.ALLKEYS_LRU);
    assertThat(config.get(Settings.REQUIREPASS)).isEqualTo("correct horse \"battery\" staple");
    assertThat(config.get(Settings.DIR)).isEqualTo(dir);
    assertThat(config.text(Settings.SAVE)).isEqualTo("900 1 300 10 60 10000");
    assertThat(config.renamedCommands()).containsOnlyKeys("flushall", "keys");
    assertThat(config.warnings())
        .allMatch(
            line -> line.matches("redis.conf:[0-9]+: [a-z_-]+ (is accepted but|is obsolete).*"))
        .hasSizeLessThan(8);
  }
}
