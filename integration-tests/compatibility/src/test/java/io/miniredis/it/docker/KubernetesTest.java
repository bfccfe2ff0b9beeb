package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import io.miniredis.it.docs.PageShell;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.ServerImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the pages' steps for Kubernetes. A real API server validates the Helm chart, its
 * controllers create the pods and claims, and Docker runs the containers.
 */
@Tag("external")
@SuppressWarnings("NullAway.Init") // the test starts its shell
class KubernetesTest {
  private static final DocPage GUIDE = DocPage.of("guides/kubernetes.md");
  private static final DocPage BACKUP = DocPage.of("guides/backup.md");
  private static final List<String> RESTORE = BACKUP.blocks("Restore with a Job");
  private static final int UPLOAD = 0;
  private static final int RUN_THE_JOB = 1;
  private static final int START = 2;

  @TempDir Path directory;
  private PageShell shell;

  @Test
  void aGroupIsInstalledBackedUpAndRestored() throws IOException {
    Programs.require("helm");
    String image = ServerImage.build();
    try (ControlPlane api = new ControlPlane(directory.resolve("control-plane"))) {
      api.start();
      try (DockerKubelet kubelet = new DockerKubelet(api, image, directory);
          PageShell started = new PageShell(directory)) {
        shell = started;
        Files.writeString(directory.resolve("bin/kubectl"), kubelet.kubectl());
        Files.writeString(directory.resolve("values.yaml"), GUIDE.blocks("Install", "yaml").get(0));
        shell.run(
            "mkdir distribution; cp -RL '" + DocPage.ROOT + "/distribution/helm' distribution");
        shell.run("chmod +x bin/kubectl; export KUBECONFIG='" + api.kubeconfig() + "'");
        thePodsWriteBackups();
        aFailedJobDeletesNothing();
        anUploadedBackupIsRestored();
        aSurvivorIsRestored();
        thePasswordChanges();
        changesWithoutTheirStepsAreRefused();
      }
    }
  }

  private void thePodsWriteBackups() {
    shell.run(GUIDE.block("Install"));
    for (int pod = 0; pod < 3; pod++) {
      shell.await("kubectl exec mini-redis-" + pod + " -- ls /data/backups", "backup-000001");
    }
    await(0, "SET key value", "OK");
    await(0, "ACL SETUSER app on", "OK");
    shell.run(BACKUP.block("Kubernetes"));
    await(0, "FLUSHALL", "OK");
    await(0, "ACL DELUSER app", "1");
    shell.run(RESTORE.get(UPLOAD));
  }

  private void aFailedJobDeletesNothing() {
    shell.run("uploaded=$backup backup=/data/backups/missing");

    assertThat(shell.run(RESTORE.get(RUN_THE_JOB))).contains("No such file or directory");
    shell.tryRun(RESTORE.get(START).replace("--timeout 10s", "--timeout 0"));

    assertThat(shell.run("kubectl get pvc")).contains("data-mini-redis-1", "data-mini-redis-2");
    shell.run("backup=$uploaded");
  }

  private void anUploadedBackupIsRestored() {
    assertThat(shell.run(RESTORE.get(RUN_THE_JOB)))
        .contains("1 keys and 2 users", "the configuration does not define them: [app]");
    shell.run(RESTORE.get(START));

    await(1, "GET key", "value");
    await(1, "ACL USERS", "app");
  }

  private void aSurvivorIsRestored() {
    await(2, "SET later 1", "OK");
    shell.await(cli(2, "DBSIZE"), "2");
    shell.run(
        "kubectl delete pvc {data,backups}-mini-redis-{0,1}; pod=mini-redis-2 backup=/data/raft");

    assertThat(shell.run(RESTORE.get(RUN_THE_JOB))).contains("2 keys and 2 users");
    shell.run(RESTORE.get(START));

    await(0, "MGET key later", "value\n1");
    await(0, "ACL USERS", "app");
  }

  private void thePasswordChanges() {
    shell.run("old=$(kubectl exec mini-redis-0 -- sh -c 'echo $REDISCLI_AUTH') new=second");
    DocPage.of("guides/passwords.md").blocks("Kubernetes").forEach(shell::run);

    for (int pod = 0; pod < 3; pod++) {
      await(pod, "GET key", "value");
      shell.await("kubectl exec mini-redis-" + pod + " -- redis-cli AUTH $old", "WRONGPASS");
    }
  }

  private void changesWithoutTheirStepsAreRefused() {
    String five = " mini-redis distribution/helm --values values.yaml --set replicaCount=5";

    assertThat(shell.tryRun("helm upgrade" + five).output())
        .contains("has replicaCount 3", "--cascade=orphan");
    assertThat(
            shell
                .tryRun(
                    "helm template"
                        + five
                        + " | kubectl apply --server-side --force-conflicts -f -")
                .output())
        .contains("updates to statefulset spec");
    assertThat(
            shell
                .tryRun("helm upgrade" + five.replace("replicaCount=5", "backup.size=30Gi"))
                .output())
        .contains("To change the volumes");
    assertThat(shell.tryRun("helm upgrade" + five.replace("=5", "=1")).output())
        .contains("cannot become a single server");
  }

  /** Sends a command to the single endpoint of a pod. */
  private void await(int pod, String command, String reply) {
    shell.await(cli(pod, "-p $MINI_REDIS_LEADER_PORT " + command), reply);
  }

  private static String cli(int pod, String arguments) {
    return "kubectl exec mini-redis-%d -- sh -c 'redis-cli %s'".formatted(pod, arguments);
  }
}
