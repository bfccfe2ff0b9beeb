package io.miniredis.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.settings.ConfigException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line, in redis-server's syntax. */
class CommandLineTest {
  @TempDir private Path dir;

  private static CommandLine parse(String... args) {
    return CommandLine.parse(List.of(args));
  }

  private static Config config(String... args) {
    return parse(args).configure(InputStream.nullInputStream(), Map.of());
  }

  private static void refused(String error, String... args) {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> config(args))
        .withMessage(error);
  }

  @Test
  void noArgumentsMeanTheDefaults() {
    CommandLine line = parse();
    assertThat(line.action()).isEqualTo(CommandLine.Action.SERVE);
    assertThat(line.file()).isNull();
    assertThat(line.options()).isEmpty();
    assertThat(config().integer(Settings.PORT)).isEqualTo(6379);
  }

  @Test
  void helpAndVersionStandAlone() {
    assertThat(parse("--help").action()).isEqualTo(CommandLine.Action.HELP);
    assertThat(parse("-h").action()).isEqualTo(CommandLine.Action.HELP);
    assertThat(parse("--version").action()).isEqualTo(CommandLine.Action.VERSION);
    assertThat(parse("-v").action()).isEqualTo(CommandLine.Action.VERSION);
    refused("-v must be the only argument", "-v", "--port", "1");
    assertThat(CommandLine.help()).contains("mini-redis [redis.conf]", "--port 7000");
  }

  @Test
  void optionsOverrideTheFile() throws IOException {
    Path file = Files.writeString(dir.resolve("redis.conf"), "port 1\ntimeout 2\n");
    Config config = config(file.toString(), "--PORT", "3");
    assertThat(config.integer(Settings.PORT)).isEqualTo(3);
    assertThat(config.integer(Settings.TIMEOUT)).isEqualTo(2);
  }

  @Test
  void standardInputComesBetweenFileAndOptions() throws IOException {
    Path file = Files.writeString(dir.resolve("redis.conf"), "port 1\ntimeout 1\nhz 1\n");
    for (CommandLine line :
        List.of(
            parse(file.toString(), "-", "--hz", "3"), parse(file.toString(), "--hz", "3", "-"))) {
      Config config =
          line.configure(
              new ByteArrayInputStream(SurrogateEscape.encode("timeout 2\nhz 2\n")), Map.of());
      assertThat(config.text(Settings.PORT)).isEqualTo("1");
      assertThat(config.text(Settings.TIMEOUT)).isEqualTo("2");
      assertThat(config.text(Settings.HZ)).isEqualTo("3");
    }
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() ->
            parse("-")
                .configure(
                    new ByteArrayInputStream(SurrogateEscape.encode("hz 1\nfoo 1")), Map.of()))
        .withMessage("standard input:2: unknown setting 'foo'");
  }

  @Test
  void valuesExtendToTheNextOption() {
    Config config = config("--bind", "127.0.0.1", "::1", "--save", "900", "1", "--port", "1");
    assertThat(config.get(Settings.BIND)).containsExactly("127.0.0.1", "::1");
    assertThat(config.text(Settings.SAVE)).isEqualTo("900 1");
    assertThat(config.integer(Settings.PORT)).isEqualTo(1);
  }

  @Test
  void saveWithoutAValueDisablesSnapshots() {
    assertThat(config("--save").text(Settings.SAVE)).isEmpty();
    assertThat(config("--save", "").text(Settings.SAVE)).isEmpty();
    Config config = config("--save", "--port", "1");
    assertThat(config.text(Settings.SAVE)).isEmpty();
    assertThat(config.integer(Settings.PORT)).isEqualTo(1);
    assertThat(config("--save", "1 1 2 2").text(Settings.SAVE)).isEqualTo("1 1 2 2");
  }

  @Test
  void oneWordMayContainNameAndValue() {
    Config config = config("--port 7", "--bind 127.0.0.1", "::1");
    assertThat(config.integer(Settings.PORT)).isEqualTo(7);
    assertThat(config.get(Settings.BIND)).containsExactly("127.0.0.1", "::1");
  }

  @Test
  void theFirstValueMayLookLikeAnOption() {
    Config config = config("--requirepass", "--foo", "--port", "8");
    assertThat(config.get(Settings.REQUIREPASS)).isEqualTo("--foo");
    assertThat(config.integer(Settings.PORT)).isEqualTo(8);
  }

  @Test
  void anOptionMayIncludeAFile() throws IOException {
    Path file = Files.writeString(dir.resolve("more.conf"), "port 9\n");
    assertThat(config("--include", file.toString()).integer(Settings.PORT)).isEqualTo(9);
    refused("--include a b: wrong number of arguments", "--include", "a", "b");
    refused("--include /no/such: there is no such file", "--include", "/no/such");
  }

  @Test
  void invalidOptionsCauseAOneLineError() {
    refused("unknown setting '--foo'", "--foo");
    refused("unbalanced quotes in '--requirepass ...'", "--requirepass 'hush");
    refused("--port: wrong number of arguments", "--port");
    refused("--port 1 2: wrong number of arguments", "--port", "1", "2");
    refused("--port x: argument couldn't be parsed into an integer", "--port", "x");
    refused("--port 70000: argument must be between 0 and 65535 inclusive", "--port", "70000");
    refused("--daemonize: wrong number of arguments", "--daemonize");
    refused("--requirepass: wrong number of arguments", "--requirepass", "a", "b");
    refused("--rename-command a: wrong number of arguments", "--rename-command", "a");
    refused(
        "--loadmodule: modules are not supported, and x.so is not a built-in module",
        "--loadmodule",
        "x.so");
    refused("unexpected argument '-x', see --help", "-x");
    refused("unexpected argument '--', see --help", "--");
    refused("unbalanced quotes in '--port \"1'", "--port \"1");
    refused("--test-memory is not supported", "--test-memory", "100");
    refused("--check-system is not supported", "--check-system");
    refused("cannot read nofile.conf: there is no such file", "nofile.conf");
  }

  @Test
  void aSentinelIsRefusedWithAdvice() {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> config("--port", "26379", "--sentinel"))
        .withMessageContainingAll("cannot be a Sentinel", "cluster-nodes", "sentinel-port");
  }

  @Test
  void warningsNameTheOption() {
    assertThat(config("--activedefrag", "yes", "--save", "").warnings())
        .containsExactly(
            "--activedefrag is accepted but has no effect: memory is always compacted");
  }

  @Test
  void theFirstSettingAfterAFileNeedsNoDashes() throws IOException {
    Path file = Files.writeString(dir.resolve("redis.conf"), "port 1\n");
    assertThat(config(file.toString(), "port", "2").integer(Settings.PORT)).isEqualTo(2);
  }

  @Test
  void aLineSaveWithoutAValueMeansNoSavePoints() throws IOException {
    Path file = Files.writeString(dir.resolve("redis.conf"), "save 1 1\nsave\n");
    assertThat(config(file.toString()).get(Settings.SAVE)).isEmpty();
  }

  /** Compose and Testcontainers pass quotes on, since no shell removes them. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "save|\"\"|``",
        "save|''|``",
        "save|`900 1 `|900 1",
        "save|` \"900\"\t '1'`|900 1",
        "bind|\"127.0.0.1\"|127.0.0.1",
        "oom-score-adj-values|`\"1\" 2  3 `|1 2 3",
        "latency-tracking-info-percentiles|\"\"|``",
        "console-hosts|\"a.example\" 'b.example'|a.example b.example"
      })
  void theOnlyArgumentOfAListIsSplitLikeALine(String name, String argument, String value) {
    assertThat(config("--" + name, argument).match(List.of(name)))
        .containsExactly(new Config.Pair(name, value));
  }

  @Test
  void elsewhereQuotesAreCharacters() {
    assertThat(config("--masterauth", "\"\"").get(Settings.MASTERAUTH)).isEqualTo("\"\"");
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> config("--save", "\"900\"", "\"1\""))
        .withMessageEndingWith("Invalid save parameters");
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> config().set(List.of(new Config.Pair("save", "\"\"")), true, false))
        .withMessageEndingWith("Invalid save parameters");
  }

  @Test
  void anOpenQuoteInAListIsNamed() {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> config("--save", "\"900 1"))
        .withMessageContaining("unbalanced quotes");
  }
}
