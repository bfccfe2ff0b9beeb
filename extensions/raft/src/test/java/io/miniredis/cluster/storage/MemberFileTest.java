package io.miniredis.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFileTest {
  @TempDir Path directory;
  @TempDir Path images;
  private final Random random = new Random(Long.getLong("seed", 21));
  private final VolatileDisk disk = new VolatileDisk();
  private int savedTerm = 1;

  @Test
  void aPowerCutAtAnyMomentKeepsTheLastVoteOrTheNextOne() {
    var identity = new MemberIdentity(NodeAddress.parse("a:7000"), "g", List.of(), new LogId());
    MemberFile file = new MemberFile(disk, directory.resolve("member"), identity, error -> {});
    file.setTermAndVotedFor(1, candidate(1));
    disk.beforeEachOperation(this::cutPower);

    for (; savedTerm < 50; savedTerm++) {
      assertThat(file.setTermAndVotedFor(savedTerm + 1, candidate(savedTerm + 1))).isTrue();
    }
  }

  private Void cutPower() throws IOException {
    Path image = Files.createDirectory(images.resolve("image"));
    disk.image(image, random);
    MemberFile left = MemberFile.read(new VolatileDisk(), image.resolve("member"), error -> {});
    assertThat((int) left.getTerm()).isBetween(savedTerm, savedTerm + 1);
    assertThat(left.getVotedFor()).isEqualTo(candidate((int) left.getTerm()));
    Directories.delete(image);
    return null;
  }

  private static PeerId candidate(int term) {
    return new PeerId("b", 7000 + term);
  }
}
