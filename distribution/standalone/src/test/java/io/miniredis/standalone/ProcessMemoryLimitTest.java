package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.memory.HeapLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessMemoryLimitTest {
  @TempDir Path root;

  private void file(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private long bytes() {
    return new ProcessMemoryLimit(root).bytes();
  }

  @Test
  void withoutFilesThereIsNoLimit() {
    assertThat(bytes()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void withoutALimitItIsTheMachine() throws IOException {
    file("proc/meminfo", "MemTotal:       24684092 kB\nMemFree:  1 kB\n");
    file("proc/self/cgroup", "0::/user.slice/session-1.scope\n");
    file("sys/fs/cgroup/user.slice/memory.max", "max\n");
    assertThat(bytes()).isEqualTo(24684092L * 1024);
  }

  @Test
  void errorsNameWhatMustBeRaised() throws IOException {
    file("proc/meminfo", "MemTotal:       24684092 kB\n");
    file("proc/self/cgroup", "0::/\n");
    assertThat(setting(43, Long.MAX_VALUE)).isEqualTo("-Xmx");

    file("sys/fs/cgroup/memory.max", "134217728\n");
    String limit = "the container's memory limit of 128 MiB";
    assertThat(setting(43, 44 << 20)).isEqualTo(limit);
    assertThat(setting(20, 44 << 20)).isEqualTo("-Xmx within " + limit);
    assertThat(setting(43, Long.MAX_VALUE)).isEqualTo("-Xmx within " + limit);
  }

  private String setting(long heapMib, long fitting) {
    return new ProcessMemoryLimit(root)
        .applyTo(HeapLimits.ofWholeHeap(), heapMib << 20, fitting)
        .setting();
  }

  @Test
  void aVersion2ContainerSeesItsGroupAsTheRoot() throws IOException {
    file("proc/meminfo", "MemTotal:       24684092 kB\n");
    file("proc/self/cgroup", "0::/\n");
    file("sys/fs/cgroup/memory.max", "268435456\n");
    assertThat(bytes()).isEqualTo(268435456);
  }

  @Test
  void aParentGroupMayHaveTheLowerLimit() throws IOException {
    file("proc/meminfo", "MemTotal:       24684092 kB\n");
    file("proc/self/cgroup", "0::/kube/pod/box\n");
    file("sys/fs/cgroup/kube/pod/memory.max", "134217728\n");
    file("sys/fs/cgroup/kube/pod/box/memory.max", "268435456\n");
    assertThat(bytes()).isEqualTo(134217728);
  }

  @Test
  void aVersion1ContainerSeesItsGroupAmongOthers() throws IOException {
    file("proc/meminfo", "MemTotal:       24684092 kB\n");
    file("proc/self/cgroup", "12:memory:/docker/4711\n3:cpu,cpuacct:/docker/4711\n");
    file("sys/fs/cgroup/memory/memory.limit_in_bytes", "134217728\n");
    assertThat(bytes()).isEqualTo(134217728);
  }

  @Test
  void version1WritesAHugeNumberForNoLimit() throws IOException {
    file("proc/meminfo", "MemTotal:       1024 kB\n");
    file("proc/self/cgroup", "12:memory:/\n");
    file("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
    assertThat(bytes()).isEqualTo(1024 * 1024);
  }
}
