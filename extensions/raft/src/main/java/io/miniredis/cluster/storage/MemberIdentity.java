package io.miniredis.cluster.storage;

import com.alipay.sofa.jraft.entity.LogId;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.List;

/**
 * The facts that a node fixes when it enters a group with an empty disk.
 *
 * @param groupId random, chosen when the group was bootstrapped
 * @param initialMembers valid until the log names members; empty for a node that is yet to be added
 * @param voteFloor the newest entry that this node may have acknowledged before its disk was
 *     emptied; it supports no candidate with an older log, itself included
 */
public record MemberIdentity(
    NodeAddress address, String groupId, List<NodeAddress> initialMembers, LogId voteFloor) {}
