package io.miniredis.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scripts that use excessive resources of a server with one event loop: each ends with an error, by
 * a quota or SCRIPT KILL, and another client gets replies all the time.
 */
class ScriptBombsTest {
  private static final long MAX_CPU_NANOS = TimeUnit.SECONDS.toNanos(5);

  private MiniRedis server;
  private TestClient client;
  private TestClient other;

  @BeforeEach
  void start() {
    server =
        MiniRedis.builder()
            .port(0)
            .config("io-threads", "1")
            .config("busy-reply-threshold", "50")
            .start();
    client = new TestClient("127.0.0.1", server.port()).timeout(Duration.ofMinutes(2));
    other = new TestClient("127.0.0.1", server.port()).timeout(Duration.ofMinutes(2));
    other.send("SET", "canary", "alive");
  }

  @AfterEach
  void stop() {
    client.close();
    other.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // endless
        "while true do end",
        "while true do pcall(function() while true do end end) end",
        "while true do string.find(string.rep('(', 1e6), '%b()') end",
        "while true do string.find(string.rep('a', 1e6), '.-.-.-.-b') end",
        "while true do string.gsub(string.rep('a', 1e6), '[' .. string.rep('b', 1e5) .. ']', '') end",
        "coroutine.wrap(function() while true do end end)()",
        "while true do redis.pcall('GET') end",
        "while true do cjson.decode('[' .. string.rep('1,', 1e5) .. '1]') end",
        "local s = string.rep('x', 1e6) while true do local t = s .. 'y' end",
        // too much memory
        "return string.rep('x', 2 ^ 31 - 1)",
        "local s = 'x' while true do s = s .. s end",
        "return string.format('%999999999d', 1)",
        "return table.concat({}, 'x', 1, 2 ^ 31 - 1)",
        "redis.call('SETRANGE', KEYS[1], 536870911, 'x') local t = {}"
            + " while true do t[#t + 1] = redis.call('GET', KEYS[1]) end",
        "redis.call('SET', KEYS[1], string.rep('x', 1e6)) local a = {}"
            + " for i = 1, 7000 do a[i] = KEYS[1] end return redis.call('MGET', unpack(a))",
        "local s = string.rep('x', 1e6) local t = {} for i = 1, 1e5 do t[i] = s end return t",
        // too much recursion
        "local function f() return 1 + f() end return f()",
        "return setmetatable({}, {__index = function(t, k) return t[k] end}).x",
        "local a, b = {}, {} setmetatable(a, {__newindex = b}) setmetatable(b, {__newindex = a})"
            + " a.x = 1",
        "local function f() return coroutine.wrap(f)() end return f()",
        "return cjson.decode(string.rep('[', 1e6))",
        "return cmsgpack.unpack(string.rep('\\145', 1e6))",
        "return loadstring('return ' .. string.rep('(', 1e6))()",
        "return loadstring(string.rep('do ', 1e6))()"
      })
  @Tag("slow")
  void aScriptThatWantsTooMuchFailsAndOthersAreServed(String script) {
    CompletableFuture<String> reply =
        CompletableFuture.supplyAsync(() -> client.send("EVAL", script, "1", "key"));
    long longest = 0;
    int answers = 0;
    while (!reply.isDone() || answers == 0) {
      long begin = cpuNanos();
      String answer = other.send("GET", "canary");
      longest = Math.max(longest, cpuNanos() - begin);
      answers++;
      if (answer.startsWith("-BUSY") && answers > 20) {
        assertThat(other.send("SCRIPT", "KILL")).matches("\\+OK|-NOTBUSY.*|-UNKILLABLE.*");
      } else {
        assertThat(answer).matches("alive|-BUSY.*");
      }
    }
    assertThat(reply.join()).startsWith("-").doesNotContain("internal error");
    assertThat(longest).as("CPU nanoseconds that an answer took").isLessThan(MAX_CPU_NANOS);
    assertThat(other.send("GET", "canary")).isEqualTo("alive");
    assertThat(client.send("EVAL", "return redis.call('GET', 'canary')", "0")).isEqualTo("alive");
  }

  /** Unlike the wall time, this does not grow with the load of the machine. */
  private static long cpuNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }
}
