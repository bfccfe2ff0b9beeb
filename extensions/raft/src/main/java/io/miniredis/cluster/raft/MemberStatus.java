package io.miniredis.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.entity.LogId;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Raft state that a node reports to a node with an empty disk.
 *
 * @param groupId empty if the reporting node's own disk is empty
 * @param members the members according to its log, or else to its settings
 * @param form the settings in which the first members of a group must agree; empty if the node has
 *     data
 */
record MemberStatus(
    String groupId,
    long term,
    LogId lastEntry,
    LogId voteFloor,
    List<NodeAddress> members,
    String form) {
  private static final int TIMEOUT_MILLIS = 2000;

  static MemberStatus empty(List<NodeAddress> members, String form) {
    return new MemberStatus("", 0, new LogId(), new LogId(), members, form);
  }

  static CompletableFuture<MemberStatus> request(TcpBus bus, NodeAddress node) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    bus.send(node, BusService.STATUS, new byte[0], TIMEOUT_MILLIS, response);
    return response.thenApply(MemberStatus::decode);
  }

  /**
   * Whether the node has every entry that it has acknowledged and that still counts: it has a log,
   * and has regained all entries that it may have lost with an earlier disk.
   */
  boolean isIntact() {
    return !groupId.isEmpty() && lastEntry.compareTo(voteFloor) >= 0;
  }

  byte[] encode() {
    Stream<Object> fields =
        Stream.of(
            groupId,
            term,
            lastEntry.getIndex(),
            lastEntry.getTerm(),
            voteFloor.getIndex(),
            voteFloor.getTerm());
    return Stream.concat(fields, members.stream())
        .map(Object::toString)
        .collect(Collectors.joining(" ", "", form.isEmpty() ? "" : "\n" + form))
        .getBytes(UTF_8);
  }

  private static MemberStatus decode(byte[] bytes) {
    String[] lines = new String(bytes, UTF_8).split("\n", 2);
    Queue<String> words = new ArrayDeque<>(List.of(lines[0].split(" ")));
    return new MemberStatus(
        words.remove(),
        Long.parseLong(words.remove()),
        logId(words),
        logId(words),
        words.stream().map(NodeAddress::parse).toList(),
        lines.length > 1 ? lines[1] : "");
  }

  private static LogId logId(Queue<String> words) {
    return new LogId(Long.parseLong(words.remove()), Long.parseLong(words.remove()));
  }
}
