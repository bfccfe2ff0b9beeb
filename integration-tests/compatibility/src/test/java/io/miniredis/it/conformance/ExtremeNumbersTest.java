package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestReporter;

/**
 * Tries extreme numbers in every place where a command takes a number. Our server must reply as the
 * real one does, quickly, and without allocating more than {@value #MAX_BYTES} bytes; values are
 * limited to a megabyte.
 *
 * <p>The commands are in {@code extremes.txt}: templates in which {@code %} stands for a number.
 * The prefix {@code ours:} excludes the real server, which would write until it runs out of memory;
 * {@code since 7.4:} and {@code before 7.2:} exclude older and newer ones. {@code -Dseed=N} repeats
 * a run.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("external")
class ExtremeNumbersTest {
  private static final List<String> NUMBERS =
      List.of(
          "0",
          "-0",
          "-1",
          "+1",
          "32767",
          "2147483647",
          "2147483648",
          "-2147483648",
          "-2147483649",
          "4294967295",
          "4294967296",
          "4294967297",
          "-4294967296",
          "8388607",
          "8388608",
          "536870911",
          "536870912",
          "9007199254740993",
          "9223372036854775",
          "9223372036854776",
          "-9223372036854776",
          "4611686018427387904",
          "9223372036854775806",
          "9223372036854775807",
          "9223372036854775808",
          "-9223372036854775807",
          "-9223372036854775808",
          "-9223372036854775809",
          "18446744073709551615",
          "18446744073709551616",
          "99999999999999999999999999999999",
          "1e308",
          "-1e400",
          "inf",
          "nan",
          "0x10",
          "\"\"",
          "\"\\x201\"");

  private static final Pattern LINE =
      Pattern.compile("(?:(ours|since|before)(?: ([\\d.]+))?: )?(.*)");

  private static final Pattern NUMERIC = Pattern.compile("\"type\" \"(integer|double|unix-time)\"");

  /** How often each number is tried in each place. */
  private static final int ROUNDS = 2;

  private static final long MAX_BYTES = 8 << 20;
  private static final long MAX_NANOS = 8_000_000_000L;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final List<List<String>> setup = new ArrayList<>();
  private ServerPair servers;
  private String version = "";
  private long[] eventLoops = {};

  @BeforeAll
  void start() throws IOException {
    servers = ServerPair.start();
    version = servers.real().version();
    try (RawConnection ours = new RawConnection(servers.ours().port())) {
      ours.call("PING"); // starts the event loop
      eventLoops = eventLoops();
    }
    setup.add(List.of("FLUSHALL"));
    setup.add(List.of("SELECT", "0"));
    setup.add(List.of("CONFIG", "SET", "proto-max-bulk-len", "1mb"));
    CommandCatalogue.rows("/extremes.txt").stream()
        .filter(line -> line.startsWith("+ "))
        .forEach(line -> setup.add(CaseFile.command(line.substring(2)).words()));
  }

  @AfterAll
  void stop() {
    if (servers != null) {
      servers.close();
    }
  }

  private static Stream<String> lines() {
    return CommandCatalogue.rows("/extremes.txt").stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#") && !line.matches("\\S*\\+ .*"));
  }

  @TestFactory
  Stream<DynamicTest> extremesAreAnsweredAsTheRealServerDoes(TestReporter reporter) {
    long seed = Long.getLong("seed", 1);
    reporter.publishEntry("seed", Long.toString(seed));
    return Sample.of(lines()).map(line -> dynamicTest(line, () -> run(line, new Random(seed))));
  }

  @Test
  void everyCommandThatTakesANumberIsThere() throws IOException {
    Set<String> lacking = new TreeSet<>();
    try (RawConnection rawConnection = new RawConnection(servers.ours().port())) {
      takingNumbers(rawConnection.call("COMMAND", "DOCS").reply(), lacking);
    }
    lines()
        .map(ExtremeNumbersTest::template)
        .map(template -> CaseFile.command(template.replace('%', '0')).words())
        .forEach(words -> {
          lacking.remove(words.get(0).toLowerCase(Locale.ROOT));
          lacking.remove((words.get(0) + "|" + words.get(1)).toLowerCase(Locale.ROOT));
        });
    lacking.removeIf(name -> name.startsWith("test.")); // this server refuses them unread
    assertThat(lacking).isEmpty();
  }

  /** Collects the commands of COMMAND DOCS with an argument of a numeric type. */
  private static void takingNumbers(Reply docs, Set<String> out) {
    for (int i = 0; i + 1 < docs.list().size(); i += 2) {
      List<Reply> doc = docs.list().get(i + 1).list();
      for (int j = 0; j + 1 < doc.size(); j += 2) {
        String field = doc.get(j).string();
        if (field.equals("arguments") && NUMERIC.matcher(doc.get(j + 1).toString()).find()) {
          out.add(docs.list().get(i).string());
        } else if (field.equals("subcommands")) {
          takingNumbers(doc.get(j + 1), out);
        }
      }
    }
  }

  /** Removes the prefix of a line. */
  private static String template(String line) {
    Matcher parts = LINE.matcher(line);
    assertThat(parts.matches()).isTrue();
    return parts.group(3);
  }

  private void run(String line, Random random) throws IOException {
    Matcher parts = LINE.matcher(line);
    assertThat(parts.matches()).isTrue();
    boolean compare = compares(parts.group(1), parts.group(2));
    List<List<String>> moduleSetup = moduleSetup(parts.group(3));
    List<String> failures = new ArrayList<>();
    try (RawConnection ours = new RawConnection(servers.ours().port());
        RawConnection real = new RawConnection(servers.real().port())) {
      for (String number : NUMBERS) {
        prepare(ours, setup);
        prepare(ours, moduleSetup);
        prepare(real, setup);
        for (Step.Command command : commands(parts.group(3), number, random)) {
          String failure = failure(command, ours, compare ? real : null);
          if (!failure.isEmpty()) {
            failures.add(command.text() + failure);
          }
        }
      }
    }
    assertThat(failures).isEmpty();
  }

  private boolean compares(String gate, String gateVersion) {
    return gate == null
        || (gate.equals("since") && Programs.compareVersions(version, gateVersion) >= 0)
        || (gate.equals("before") && Programs.compareVersions(version, gateVersion) < 0);
  }

  /** Returns the commands of the lines {@code PREFIX+ command} whose prefix the template has. */
  private static List<List<String>> moduleSetup(String template) {
    return CommandCatalogue.rows("/extremes.txt").stream()
        .map(line -> line.split("\\+ ", 2))
        .filter(parts ->
            parts.length == 2 && parts[0].matches("[A-Z.]+") && template.startsWith(parts[0]))
        .map(parts -> CaseFile.command(parts[1]).words())
        .toList();
  }

  private static void prepare(RawConnection rawConnection, List<List<String>> setup)
      throws IOException {
    rawConnection.sendAll(setup);
    for (int i = 0; i < setup.size(); i++) {
      rawConnection.read();
    }
  }

  /**
   * Returns commands with this number in each place of the template, and random ones in the others.
   */
  private static List<Step.Command> commands(String template, String number, Random random) {
    String[] parts = template.split("%", -1);
    int places = parts.length - 1;
    List<Step.Command> out = new ArrayList<>();
    for (int i = 0; i < (places == 1 ? 1 : ROUNDS * places); i++) {
      StringBuilder line = new StringBuilder(parts[0]);
      for (int place = 0; place < places; place++) {
        boolean here = place == i % places;
        String text = here ? number : NUMBERS.get(random.nextInt(NUMBERS.size()));
        line.append(text).append(parts[place + 1]);
      }
      out.add(CaseFile.command(line.toString()));
    }
    return out;
  }

  private static long cpuNanos() {
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }

  /** Returns the fault of our reply; "" if it is correct. */
  private String failure(Step.Command command, RawConnection ours, @Nullable RawConnection real)
      throws IOException {
    long bytes = allocated();
    long nanos = cpuNanos();
    RawConnection.Answer our = ours.call(command.words());
    nanos = cpuNanos() - nanos;
    bytes = allocated() - bytes;
    if (our.raw().startsWith("-ERR internal error")) {
      return ": " + our.reply();
    }
    if (bytes > MAX_BYTES || nanos > MAX_NANOS) {
      return String.format(Locale.ROOT, ": took %,d bytes and %,d ns of CPU time", bytes, nanos);
    }
    if (real == null) {
      return "";
    }
    RawConnection.Answer their = real.call(command.words());
    boolean same =
        command.modifiers().exact()
            ? our.raw().equals(their.raw())
            : command.modifiers().same(our.reply(), their.reply());
    return same ? "" : "\n  ours : " + our.reply() + "\n  redis: " + their.reply();
  }

  /** Returns the bytes allocated by our server's event loops, if it runs in this process. */
  private long allocated() {
    return Arrays.stream(THREADS.getThreadAllocatedBytes(eventLoops)).sum();
  }

  private static long[] eventLoops() {
    return Arrays.stream(THREADS.getThreadInfo(THREADS.getAllThreadIds()))
        .filter(thread -> thread != null && thread.getThreadName().startsWith("mini-redis-"))
        .mapToLong(ThreadInfo::getThreadId)
        .toArray();
  }
}
