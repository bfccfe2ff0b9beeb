package io.miniredis.server.cluster.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.IpNetwork;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of nodes to IP addresses, and keeps DNS off the data path. No other class
 * looks up a node's name. Thread-safe; only the methods for startup block.
 *
 * <p>{@link #address} answers from memory, and starts a lookup in the background if one is due. An
 * address is only a candidate until the node has identified itself there. It then becomes the
 * node's <em>last good address</em>, and is saved for the next start. After a failed connection,
 * the next candidate is tried. The candidates are the addresses of the last DNS answer, the last
 * good address, and, while lookups fail, the address from which the node last connected.
 *
 * <p>DNS takes precedence: a changed answer is tried at once, and replaces a saved address that has
 * not worked since startup. An address that DNS does not confirm may belong to a node of the same
 * name in another deployment, so the node there must also have the same Raft group as before.
 */
public final class NodeResolver {
  private static final Logger LOG = LoggerFactory.getLogger(NodeResolver.class);
  private static final long REFRESH_NANOS = SECONDS.toNanos(5);
  private static final long RETRY_NANOS = MILLISECONDS.toNanos(250);
  private static final long OVERDUE_MILLIS = 1000;
  private static final long FIRST_START_MILLIS = 30_000;
  private static final long WARNING_NANOS = MINUTES.toNanos(1);
  private static final long UNUSED_NANOS = MINUTES.toNanos(60);

  /**
   * Marks this node's own line in the file of saved IP addresses. It stands in the column where
   * other nodes have the ID of their Raft group.
   */
  private static final String SELF = "myself";

  /** The system's DNS resolver. It may block indefinitely. */
  interface Lookup {
    InetAddress[] addresses(String host) throws IOException;
  }

  private final class Name {
    final String host;
    long usedNanos = now();
    @Nullable InetAddress current;

    // What connections to and from the node have shown, such as the last address that worked.
    @Nullable InetAddress good;
    String group = "";
    boolean isOnlySaved;
    @Nullable InetAddress source;
    boolean isUnreachable;

    // Learned from DNS lookups.
    List<InetAddress> answer = List.of();
    CompletableFuture<Boolean> lookup = CompletableFuture.completedFuture(true);
    long lookupNanos = now() - REFRESH_NANOS;
    boolean isFailing;
    boolean isReported;
    long warningNanos = now() - WARNING_NANOS;

    Name(String host) {
      this.host = host;
    }

    boolean isConfirmed(InetAddress address) {
      return !isFailing && answer.contains(address);
    }

    List<InetAddress> candidates() {
      return Stream.concat(Stream.of(good, isFailing ? source : null), answer.stream())
          .filter(Objects::nonNull)
          .distinct()
          .toList();
    }
  }

  private record Target(Disk disk, Path file, Executor writer) {}

  private final Scheduler scheduler;
  private final Executor background;
  private final Lookup dns;
  private final Runnable onAnswer;
  // The resolution state of each node that has a host name, by the node's endpoint.
  private final Map<String, Name> names = new TreeMap<>();
  private @Nullable Target target;
  private CompletableFuture<?> saving = CompletableFuture.completedFuture(true);
  private boolean isUnsaved;
  private long failedSaveNanos;

  /**
   * Creates a resolver that uses the system's DNS.
   *
   * @param onAnswer runs on any thread after a lookup has finished; it must not block
   */
  public NodeResolver(Scheduler scheduler, Runnable onAnswer) {
    this(scheduler, InetAddress::getAllByName, onAnswer);
  }

  NodeResolver(Scheduler scheduler, Lookup dns, Runnable onAnswer) {
    this.scheduler = scheduler;
    this.background = scheduler.background("mini-redis-dns");
    this.dns = dns;
    this.onAnswer = onAnswer;
    failedSaveNanos = now() - WARNING_NANOS;
  }

  /**
   * Returns the path of the file that saves the last working IP address of each node, given the
   * setting {@code dir}.
   */
  public static Path fileIn(Path dir) {
    return dir.toAbsolutePath().resolve("raft").resolve("addresses");
  }

  private long now() {
    return scheduler.ticker().nanos();
  }

  // ---- connections

  /**
   * Returns the IP address at which to connect to a node, or null if none is known yet. It also
   * starts a DNS lookup in the background if one is due.
   */
  public synchronized @Nullable InetAddress address(NodeAddress node) {
    InetAddress own = savedOwnAddress(node);
    if (own != null) {
      return own.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : own;
    }
    Name name = use(node);
    saveIfDue();
    return name == null ? IpNetwork.address(node.host()) : name.current;
  }

  /** Whether the last DNS lookup of a node's host name has failed, or has run for over a second. */
  public synchronized boolean isFailing(NodeAddress node) {
    Name name = names.get(node.endpoint());
    return name != null && name.isFailing;
  }

  /** Returns the number of host names in use whose DNS lookups are failing. */
  public synchronized long failingNames() {
    return names.values().stream()
        .filter(name -> name.isFailing && now() - name.usedNanos < REFRESH_NANOS)
        .count();
  }

  /**
   * Whether the peer at an address, which claims the node's name, can really be that node. If DNS
   * does not confirm the address, the peer must be in the same Raft group as that node was before.
   *
   * @param group the ID of the peer's Raft group; empty if it has none yet
   */
  public synchronized boolean mayBe(NodeAddress node, InetAddress address, String group) {
    Name name = names.get(node.endpoint());
    return name == null
        || name.isConfirmed(address)
        || name.group.isEmpty()
        || name.group.equals(SELF)
        || name.group.equals(group);
  }

  /**
   * Whether the node's host name may be just an alias of the peer at this address, which has
   * identified itself by another name. That is common for seed nodes. It is accepted only if DNS
   * confirms the address, and the name has no last working address.
   */
  public synchronized boolean mayBeAlias(NodeAddress node, InetAddress address) {
    Name name = names.get(node.endpoint());
    return name == null || (name.good == null && name.isConfirmed(address));
  }

  /** Records that a node has identified itself and authenticated at an address. */
  public synchronized void reached(NodeAddress node, InetAddress address, String group) {
    Name name = names.get(node.endpoint());
    if (name != null && !name.group.equals(SELF)) {
      name.isUnreachable = false;
      setGood(node, name, address, group);
    }
  }

  /**
   * Records that the node could not be reached at an address, and moves on to its next known IP
   * address.
   */
  public synchronized void missed(NodeAddress node, InetAddress address) {
    Name name = names.get(node.endpoint());
    if (name != null && address.equals(name.current)) {
      name.isUnreachable = true;
      List<InetAddress> all = name.candidates();
      name.current = all.isEmpty() ? null : all.get((all.indexOf(address) + 1) % all.size());
    }
  }

  /** Notes the source address of an authenticated connection from the node with this endpoint. */
  public synchronized void heardFrom(String endpoint, InetAddress source) {
    Name name = names.get(endpoint);
    if (name != null) {
      name.source = source;
      if (name.isFailing && name.current == null) {
        name.current = source;
      }
    }
  }

  private void setGood(NodeAddress node, Name name, InetAddress address, String group) {
    isUnsaved |= node.hasName() && !(address.equals(name.good) && group.equals(name.group));
    name.good = address;
    name.group = group;
    name.isOnlySaved = false;
    saveIfDue();
  }

  // ---- lookups

  /**
   * Returns the DNS state of a node's host name, and starts a lookup if one is due. Returns null if
   * the node is configured by IP address.
   */
  private @Nullable Name use(NodeAddress node) {
    Name name = names.get(node.endpoint());
    if (name == null) {
      if (IpNetwork.address(node.host()) != null) {
        return null;
      }
      name = new Name(node.host());
      names.put(node.endpoint(), name);
    }
    name.usedNanos = now();
    refresh(name);
    return name;
  }

  /**
   * Starts a lookup if one is due. Each name has at most one running, so an unresponsive DNS server
   * blocks only one thread per name.
   */
  private void refresh(Name name) {
    long age = now() - name.lookupNanos;
    if (!name.lookup.isDone()) {
      if (age >= MILLISECONDS.toNanos(OVERDUE_MILLIS)) {
        lookupFailed(name, "the name server does not answer");
      }
    } else if (age >= (name.isUnreachable || name.current == null ? RETRY_NANOS : REFRESH_NANOS)) {
      name.lookupNanos = now();
      name.lookup = CompletableFuture.supplyAsync(() -> lookUp(name), background);
    }
  }

  private boolean lookUp(Name name) {
    try {
      answered(name, List.of(dns.addresses(name.host)));
    } catch (IOException e) {
      lookupFailed(name, String.valueOf(e.getMessage()).replace(name.host + ": ", ""));
    }
    onAnswer.run();
    return true;
  }

  private synchronized void answered(Name name, List<InetAddress> answer) {
    if (name.isReported) {
      LOG.info("The DNS lookup of {} works again", name.host);
    }
    name.isReported = false;
    name.isFailing = false;
    InetAddress good = name.good;
    boolean hasMoved = good == null || !answer.contains(good);
    if (hasMoved && name.isOnlySaved) {
      name.good = null;
    }
    if (!Set.copyOf(answer).equals(Set.copyOf(name.answer))) {
      name.answer = answer;
      name.current = hasMoved ? answer.get(0) : good;
      if (hasMoved && good != null && !name.group.equals(SELF)) {
        LOG.info(
            "The address of {} has changed from {} to {}",
            name.host,
            good.getHostAddress(),
            answer.get(0).getHostAddress());
      }
    }
  }

  private synchronized void lookupFailed(Name name, String reason) {
    name.isFailing = true;
    if (now() - name.warningNanos >= WARNING_NANOS) {
      name.warningNanos = now();
      name.isReported = true;
      InetAddress known = name.good == null ? name.current : name.good;
      LOG.warn(
          "The DNS lookup of {} has failed: {}. {}",
          name.host,
          reason,
          known == null
              ? "This node knows no address for it, and keeps trying"
              : "This node goes on with its last known address, " + known.getHostAddress());
    }
  }

  // ---- the start of a node

  /** Starts the DNS lookups of these nodes, and waits up to a second for the answers. */
  public void awaitLookups(List<NodeAddress> nodes) {
    await(lookups(nodes), OVERDUE_MILLIS);
  }

  private synchronized CompletableFuture<?> lookups(List<NodeAddress> nodes) {
    return CompletableFuture.allOf(
        nodes.stream()
            .map(this::use)
            .filter(Objects::nonNull)
            .map(name -> name.lookup)
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Returns those of the nodes whose addresses belong to this machine, according to the finished
   * DNS lookups. If there is none, it falls back on the node that this process was in its last run,
   * according to the saved addresses, provided that the lookup of that name fails.
   */
  public synchronized List<NodeAddress> localNodes(List<NodeAddress> nodes) {
    List<NodeAddress> local = nodes.stream().filter(node -> localAddress(node) != null).toList();
    return local.isEmpty()
        ? nodes.stream().filter(node -> isFailing(node) && savedOwnAddress(node) != null).toList()
        : local;
  }

  /**
   * Returns this node's address if it belongs to this machine, else null. It waits for the DNS
   * lookup, but only for a second if the address is known from the last start.
   */
  public @Nullable InetAddress ownAddress(NodeAddress self) {
    InetAddress saved = savedOwnAddress(self);
    await(lookups(List.of(self)), saved == null ? FIRST_START_MILLIS : OVERDUE_MILLIS);
    InetAddress found = localAddress(self);
    return found == null && saved != null && isFailing(self) && isLocal(saved) ? saved : found;
  }

  /** Notes the address on which this node listens, which may be the wildcard. */
  public synchronized void listensOn(NodeAddress self, InetAddress address) {
    if (self.hasName()) {
      setGood(
          self, names.computeIfAbsent(self.endpoint(), e -> new Name(self.host())), address, SELF);
    }
  }

  private synchronized @Nullable InetAddress savedOwnAddress(NodeAddress node) {
    Name name = names.get(node.endpoint());
    return name != null && name.group.equals(SELF) ? name.good : null;
  }

  private synchronized @Nullable InetAddress localAddress(NodeAddress node) {
    Name name = use(node);
    return (name == null ? Stream.ofNullable(IpNetwork.address(node.host())) : name.answer.stream())
        .filter(NodeResolver::isLocal)
        .findFirst()
        .orElse(null);
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }

  private static void await(CompletableFuture<?> work, long millis) {
    try {
      work.get(millis, MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Going on without the result of the resolver", e);
    }
  }

  // ---- the file of saved addresses: one line per node, with its endpoint, IP address and group

  /**
   * Reads the nodes' IP addresses that the last run has saved; call it before any other method. An
   * unreadable file is logged and ignored.
   */
  public synchronized void load(Path saved) {
    List<String> lines = List.of();
    try {
      if (Files.exists(saved)) {
        lines = Files.readAllLines(saved, UTF_8);
      }
    } catch (IOException e) {
      LOG.warn("Ignoring the last known addresses in {}: {}", saved, FileErrors.describe(e));
    }
    for (String line : lines) {
      String[] words = line.split(" ", -1);
      InetAddress address = words.length == 3 ? IpNetwork.address(words[1]) : null;
      if (address == null || words[0].lastIndexOf(':') < 1) {
        LOG.warn("Ignoring a damaged line of {}: {}", saved, line);
        continue;
      }
      Name name = new Name(words[0].substring(0, words[0].lastIndexOf(':')));
      name.good = address;
      name.current = address;
      name.group = words[2];
      name.isOnlySaved = true;
      names.put(words[0], name);
    }
  }

  /**
   * Saves the nodes' last working IP addresses to this file from now on. The caller must have
   * locked its directory.
   */
  public synchronized void saveTo(Disk disk, Path file, Executor writer) {
    target = new Target(disk, file, writer);
    saveIfDue();
  }

  /** Starts no further write of the nodes' IP addresses. */
  public synchronized void stopSaving() {
    target = null;
  }

  private void saveIfDue() {
    Target to = target;
    if (to == null || !isUnsaved || !saving.isDone() || now() - failedSaveNanos < WARNING_NANOS) {
      return;
    }
    isUnsaved = false;
    names.values().removeIf(n -> !n.group.equals(SELF) && now() - n.usedNanos > UNUSED_NANOS);
    String text = names.entrySet().stream().map(NodeResolver::line).collect(Collectors.joining());
    saving = CompletableFuture.runAsync(() -> write(to, text), to.writer);
  }

  private static String line(Map.Entry<String, Name> entry) {
    InetAddress good = entry.getValue().good;
    return good == null
        ? ""
        : entry.getKey() + " " + good.getHostAddress() + " " + entry.getValue().group + "\n";
  }

  private void write(Target to, String text) {
    try {
      to.disk.replace(to.file, text.getBytes(UTF_8));
    } catch (IOException e) {
      LOG.warn(
          "Cannot save the addresses of the other nodes in {}, so a restart may need DNS: {}",
          to.file,
          FileErrors.describe(e));
      synchronized (this) {
        isUnsaved = true;
        failedSaveNanos = now();
      }
    }
  }
}
