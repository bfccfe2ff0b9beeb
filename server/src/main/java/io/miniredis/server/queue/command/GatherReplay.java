package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.command.QGatherOptions.Section;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a replayed Q.GATHER names the same children as the first time. Results are stored by
 * position, so a handler that reorders its children would otherwise get the wrong ones.
 */
final class GatherReplay {
  private static final CommandError BAD_DIGEST =
      CommandError.of("ERR a digest must have 16 hexadecimal digits");

  private GatherReplay() {}

  /** The first 64 bits of each payload's SHA-256, computed here or sent by the client. */
  static long[] digests(Call call, QGatherOptions wanted) {
    MessageDigest sha256 = sha256();
    long[] digests = new long[wanted.count];
    for (Section section : wanted.sections) {
      for (int i = section.first(); i < section.end(); i++) {
        Slice word = section.payload(call, i);
        if (wanted.hasDigests) {
          digests[i] = parseDigest(word);
        } else {
          sha256.update(word.array(), word.offset(), word.length());
          digests[i] = ByteBuffer.wrap(sha256.digest()).getLong();
        }
      }
    }
    return digests;
  }

  private static long parseDigest(Slice word) {
    if (word.length() != 2 * Long.BYTES
        || !word.toString().chars().allMatch(HexFormat::isHexDigit)) {
      throw BAD_DIGEST;
    }
    return HexFormat.fromHexDigitsToLong(word.toString());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /**
   * Describes why the stored results cannot belong to these children; null if they can. A payload
   * that merely differs proves nothing, since its encoder may have changed.
   */
  static @Nullable String mismatch(QGatherOptions wanted, JobChildren stored, long[] digests) {
    if (wanted.count != stored.count()) {
      return wanted.count + " children";
    }
    long[] sorted = stored.digests().clone();
    Arrays.sort(sorted);
    for (int i = 0; i < wanted.count; i++) {
      if (!Arrays.equals(wanted.queues.get(wanted.queueIndexes[i]), stored.queue(i))) {
        return "another queue at position " + i;
      }
      if (digests[i] != stored.digests()[i] && Arrays.binarySearch(sorted, digests[i]) >= 0) {
        return "the payload of another child at position " + i;
      }
    }
    return null;
  }
}
