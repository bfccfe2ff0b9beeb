package io.miniredis.it.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import io.miniredis.testkit.UnixClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;

/**
 * Floods ports of a replication group, all at once, with connections that never authenticate, and
 * that reconnect when they are closed. Meanwhile probes and new clients use each port. The servers
 * have the default heap, and are 500 KB below {@code maxmemory}.
 */
public final class ConnectionFlood {
  private static final String PASSWORD = "not-known-to-the-flood";
  private static final String VALUE = "v".repeat(1000);
  private static final long PAUSE_MILLIS = 250;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /** The behavior of a connection. */
  enum Kind {
    /** Sends nothing. */
    SILENT,
    /** Sends a request without end, byte by byte. */
    SLOW,
    /** Sends requests as fast as it can, and never reads; or begins TLS, and never answers. */
    DEAF
  }

  /** The ports, by the names of their settings. */
  enum Port {
    PORT,
    UNIXSOCKET,
    TLS_PORT,
    SENTINEL_PORT,
    CLUSTER_PORT,
    METRICS_PORT,
    LEADER_PORT,
    CONSOLE_PORT
  }

  /** A port, with the bytes for slow and for deaf connections. */
  private record Target(SocketAddress address, String endless, String requests, boolean repeats) {}

  /** A member of the group. */
  private static final class Node {
    final int port = FreePorts.next();
    final int bus = FreePorts.next();
    final int leaderPort = FreePorts.next();
    final int sentinel = FreePorts.next();
    final int metrics = FreePorts.next();
    final int console = FreePorts.next();
    final int tls = FreePorts.next();
  }

  private final Path launcher;
  private final Path directory;
  private final Duration maxWait;
  private final List<Node> nodes = List.of(new Node(), new Node());
  private final List<ChildProcess> processes = new ArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final List<String> report = new CopyOnWriteArrayList<>();
  private final ByteBuffer discarded = ByteBuffer.allocateDirect(4096);
  private volatile boolean flooding = true;
  private long connects;

  ConnectionFlood(Path launcher, Path directory, Duration maxWait) {
    this.launcher = launcher;
    this.directory = directory;
    this.maxWait = maxWait;
  }

  /** The arguments are the launcher, the connections per port, the seconds, kinds and ports. */
  public static void main(String[] args) throws Exception {
    List<String> words = new ArrayList<>(List.of(args).subList(3, args.length));
    List<Kind> kinds = take(Kind.values(), words);
    List<Port> ports = take(Port.values(), words);
    if (!words.isEmpty()) {
      System.err.println("neither a kind of connection nor a port: " + words);
      System.exit(2);
    }
    Path directory = Files.createTempDirectory("connection-flood");
    var flood = new ConnectionFlood(Path.of(args[0]), directory, MAX_WAIT);
    Duration time = Duration.ofSeconds(Long.parseLong(args[2]));
    List<String> failures = flood.run(Integer.parseInt(args[1]), kinds, ports, time, 64);
    System.out.println(flood.report());
    failures.forEach(failure -> System.out.println("FAILED " + failure));
    Directories.delete(directory);
    System.exit(failures.isEmpty() ? 0 : 1);
  }

  /** Removes the names of constants from the words, and returns these, or all if none is named. */
  private static <E extends Enum<E>> List<E> take(E[] constants, List<String> words) {
    List<E> named = new ArrayList<>();
    for (E constant : constants) {
      if (words.remove(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'))) {
        named.add(constant);
      }
    }
    return named.isEmpty() ? List.of(constants) : named;
  }

  String report() {
    return String.join("\n", report);
  }

  /** Returns the failures. */
  List<String> run(
      int connections, List<Kind> kinds, List<Port> ports, Duration time, int maxGrowthMb)
      throws Exception {
    List<Peer> peers = new ArrayList<>();
    try {
      SSLContext tls = issueCertificate();
      nodes.forEach(this::start);
      Node leader = fill();
      Node follower = nodes.get(1 - nodes.indexOf(leader));
      Map<String, Callable<String>> checks = checks(leader, follower, tls);
      for (Callable<String> check : checks.values()) {
        check.call(); // loads the classes
      }
      for (Port port : ports) {
        Target target = target(port, leader, follower, tls);
        IntStream.range(0, connections)
            .forEach(i -> peers.add(new Peer(target, kinds.get(i % kinds.size()))));
      }
      List<Thread> threads = new ArrayList<>();
      checks.forEach((name, check) -> threads.add(new Thread(() -> repeat(name, check))));
      processes.forEach(process -> threads.add(new Thread(() -> watch(process, maxGrowthMb))));
      threads.forEach(Thread::start);
      for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; pause()) {
        peers.forEach(Peer::act);
      }
      flooding = false;
      for (Thread thread : threads) {
        thread.join();
      }
      report.add(peers.size() + " unauthenticated peers connected " + connects + " times");
      processes.forEach(this::checkLog);
      return failures;
    } finally {
      flooding = false;
      peers.forEach(Peer::disconnect);
      processes.forEach(ChildProcess::kill);
    }
  }

  private SSLContext issueCertificate() throws IOException, GeneralSecurityException {
    String request =
        "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost"
            + " -keyout key.pem -out cert.pem";
    Launcher.of("openssl").arguments(List.of(request.split(" "))).directory(directory).run();
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(directory.resolve("cert.pem"))) {
      trusted.setCertificateEntry(
          "s", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private void start(Node node) {
    Path data = directory.resolve("node" + node.port);
    try {
      Files.createDirectory(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> members = nodes.stream().map(n -> "127.0.0.1:" + n.port + "@" + n.bus).toList();
    processes.add(
        Launcher.of(launcher)
            .arguments("--bind", "127.0.0.1", "--port", node.port, "--dir", data)
            .arguments("--cluster-nodes", String.join(",", members), "--cluster-port", node.bus)
            .arguments("--cluster-secret", "the-secret-of-the-two-members-of-this-group")
            .arguments("--requirepass", PASSWORD, "--sentinel-password", PASSWORD)
            .arguments("--leader-port", node.leaderPort, "--sentinel-port", node.sentinel)
            .arguments("--metrics-port", node.metrics, "--console-port", node.console)
            .arguments("--unixsocket", socketOf(node), "--maxmemory", "32mb")
            .arguments("--tls-cert-file", directory.resolve("cert.pem"))
            .arguments("--tls-key-file", directory.resolve("key.pem"), "--tls-auth-clients", "no")
            .arguments("--cluster-election-timeout", maxWait.toMillis() / 10)
            .start());
  }

  private Path socketOf(Node node) {
    return directory.resolve(node.port + ".sock");
  }

  /** Fills the group, and returns its leader. Only that gets TLS, so both consoles stay plain. */
  private Node fill() {
    processes.forEach(process -> process.awaitOutput("Ready to accept"));
    processes.get(0).await("a leader", () -> nodes.stream().anyMatch(this::takesWrites));
    Node leader = nodes.stream().filter(this::takesWrites).findAny().orElseThrow();
    try (TestClient client = new TestClient(leader.port).timeout(Duration.ofMinutes(1))) {
      client.send("AUTH", PASSWORD);
      expect("+OK", client.send("CONFIG", "SET", "tls-port", "" + leader.tls));
      for (int batch = 0; !writeBatch(client, "SET %d " + VALUE, batch).startsWith("-OOM"); ) {
        batch++;
      }
      for (int batch = 0; batch < 5; batch++) {
        expect(":1", writeBatch(client, "DEL %d", batch));
      }
    }
    return leader;
  }

  private static String writeBatch(TestClient client, String command, int batch) {
    String[] commands =
        IntStream.range(100 * batch, 100 * batch + 100)
            .mapToObj(key -> command.replace("%d", "key:" + key))
            .toArray(String[]::new);
    String last = client.pipeline(commands).get(commands.length - 1);
    return last.startsWith("-") ? expect("-OOM", last) : last;
  }

  private boolean takesWrites(Node node) {
    try (TestClient client = new TestClient(node.port)) {
      return client.pipeline("AUTH " + PASSWORD, "SET probe 1").get(1).equals("+OK");
    }
  }

  private Target target(Port port, Node leader, Node follower, SSLContext tls) throws IOException {
    SSLEngine engine = tls.createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), out);
    String hello = new String(out.array(), 0, out.position(), ISO_8859_1);
    String command = "*2\r\n$4\r\nAUTH\r\n$9999\r\n" + VALUE;
    String commands = "HELLO\nSET x 5\n".repeat(1000);
    String head = "GET / HTTP/1.1\r\nX: " + VALUE;
    String frame = "\0\0\1\377" + VALUE;
    return switch (port) {
      case PORT -> new Target(address(leader.port), command, commands, true);
      case UNIXSOCKET ->
          new Target(UnixDomainSocketAddress.of(socketOf(leader)), command, commands, true);
      case TLS_PORT -> new Target(address(leader.tls), hello, hello, false);
      case SENTINEL_PORT -> new Target(address(leader.sentinel), command, commands, true);
      case CLUSTER_PORT -> new Target(address(leader.bus), frame, frame, true);
      case METRICS_PORT ->
          new Target(address(leader.metrics), head, get("/metrics").repeat(300), true);
      case LEADER_PORT -> new Target(address(follower.leaderPort), command, commands, true);
      case CONSOLE_PORT ->
          new Target(address(follower.console), head, get("/static/app.js").repeat(300), true);
    };
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
  }

  private Map<String, Callable<String>> checks(Node leader, Node follower, SSLContext tls) {
    String credentials = "{\"user\":\"default\",\"password\":\"" + PASSWORD + "\"}";
    String signIn =
        "POST /api/sign-in HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
            + ("Content-Length: " + credentials.length() + "\r\n\r\n" + credentials);
    // On an overloaded machine, 503 may be the truth.
    String live = maxWait.compareTo(MAX_WAIT) > 0 ? "HTTP/1.1 " : "HTTP/1.1 200";
    Map<String, Callable<String>> checks = new LinkedHashMap<>();
    checks.put("SET on port", () -> write(connect(leader.port)));
    checks.put("SET on leader-port", () -> write(connect(follower.leaderPort)));
    checks.put(
        "SET on tls-port",
        () ->
            write(tls.getSocketFactory().createSocket(connect(leader.tls), "localhost", 0, true)));
    checks.put(
        "SET on unixsocket",
        () -> {
          try (UnixClient client = new UnixClient(socketOf(leader))) {
            expect("+OK", client.send("AUTH", PASSWORD));
            return expect("+OK", client.send("SET", "probe", VALUE));
          }
        });
    checks.put("Sentinel", () -> ask(connect(leader.sentinel), "mymaster", "SENTINEL", "MASTERS"));
    checks.put("/live", () -> fetch(leader.metrics, get("/live"), live));
    checks.put("/metrics", () -> fetch(leader.metrics, get("/metrics"), "jvm_memory"));
    checks.put("console page", () -> fetch(follower.console, get("/static/app.js"), "import"));
    checks.put("console sign-in", () -> fetch(follower.console, signIn, "token"));
    return checks;
  }

  private Socket connect(int port) throws IOException {
    Socket socket = new Socket();
    socket.connect(address(port), (int) maxWait.toMillis());
    return socket;
  }

  private String write(Socket socket) {
    return ask(socket, "+OK", "SET", "probe", VALUE);
  }

  private String ask(Socket socket, String expected, String... command) {
    try (TestClient client = new TestClient(socket).timeout(maxWait)) {
      expect("+OK", client.send("AUTH", PASSWORD));
      return expect(expected, client.send(command));
    }
  }

  private String fetch(int port, String request, String expected) throws IOException {
    try (TestClient client = new TestClient(connect(port)).timeout(maxWait)) {
      client.writeRaw(request.replaceFirst("\r\n", "\r\nConnection: close\r\n"));
      return expect(expected, client.readToEnd());
    }
  }

  private static String expect(String part, String reply) {
    if (!reply.contains(part)) {
      throw new IllegalStateException(
          "expected " + part + ", but got " + reply.lines().findFirst().orElse("nothing"));
    }
    return reply;
  }

  private void repeat(String name, Callable<String> check) {
    List<Long> millis = new ArrayList<>();
    do {
      long start = System.nanoTime();
      try {
        check.call();
      } catch (Exception e) {
        failures.add(name + ": " + e);
      }
      millis.add((System.nanoTime() - start) / 1_000_000);
      pause();
    } while (flooding);
    millis.sort(null);
    long longest = millis.get(millis.size() - 1);
    long median = millis.get(millis.size() / 2);
    report.add(
        name + ": " + millis.size() + " times, median " + median + " ms, max " + longest + " ms");
    if (longest > maxWait.toMillis()) {
      failures.add(name + ": waited " + longest + " ms");
    }
  }

  private void watch(ChildProcess process, int maxGrowthMb) {
    long before = residentMb(process);
    long most = before;
    Duration cpuBefore = cpuTime(process);
    for (; flooding; pause()) {
      most = Math.max(most, residentMb(process));
    }
    String line = "resident memory of a server: " + before + " MB, at most " + most + " MB";
    (most - before < maxGrowthMb ? report : failures).add(line);
    report.add("its CPU time: " + cpuTime(process).minus(cpuBefore).toMillis() + " ms");
  }

  private static Duration cpuTime(ChildProcess process) {
    return ProcessHandle.of(process.pid())
        .flatMap(handle -> handle.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }

  private static long residentMb(ChildProcess process) {
    try {
      String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
      return Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1")) / 1024;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void checkLog(ChildProcess process) {
    List<String> lines = process.output().lines().toList();
    lines.stream().filter(line -> line.contains("Exception")).limit(3).forEach(failures::add);
    if (!process.isAlive()) {
      failures.add("a server has exited: " + process.output());
    }
    report.add(
        "log of a server: "
            + lines.size()
            + " lines, such as "
            + lines.stream()
                .filter(line -> line.contains("not authenticated"))
                .findAny()
                .orElse(""));
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** One connection of the flood, which never blocks. */
  private final class Peer {
    private final Target target;
    private final Kind kind;
    private Optional<SocketChannel> channel = Optional.empty();
    private int sent;

    Peer(Target target, Kind kind) {
      this.target = target;
      this.kind = kind;
    }

    void act() {
      try {
        SocketChannel open = channel.isEmpty() ? connect() : channel.get();
        if (open.finishConnect() && !proceed(open)) {
          disconnect();
        }
      } catch (IOException e) {
        disconnect();
      }
    }

    private SocketChannel connect() throws IOException {
      boolean isTcp = target.address instanceof InetSocketAddress;
      SocketChannel open;
      try {
        open =
            SocketChannel.open(isTcp ? StandardProtocolFamily.INET : StandardProtocolFamily.UNIX);
      } catch (IOException e) {
        throw new UncheckedIOException("raise 'ulimit -n'", e);
      }
      channel = Optional.of(open);
      sent = 0;
      connects++;
      open.configureBlocking(false);
      open.setOption(StandardSocketOptions.SO_RCVBUF, 4096);
      open.setOption(StandardSocketOptions.SO_SNDBUF, 16 * 1024);
      open.connect(target.address);
      return open;
    }

    /** Returns false if the server has closed the connection. */
    private boolean proceed(SocketChannel open) throws IOException {
      if (kind == Kind.DEAF && (target.repeats || sent == 0)) {
        sent = 1;
        open.write(ByteBuffer.wrap(target.requests.getBytes(ISO_8859_1)));
        return true;
      }
      if (kind == Kind.SLOW && sent < target.endless.length()) {
        open.write(ByteBuffer.wrap(new byte[] {(byte) target.endless.charAt(sent++)}));
      }
      return open.read(discarded.clear()) >= 0;
    }

    void disconnect() {
      try {
        if (channel.isPresent()) {
          channel.get().close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      channel = Optional.empty();
    }
  }
}
