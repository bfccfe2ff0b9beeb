package io.miniredis.it.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;

/**
 * The real etcd, API server and controllers of Kubernetes, without nodes. Its namespace enforces
 * the {@code restricted} Pod Security Standard.
 */
final class ControlPlane implements AutoCloseable {
  private static final String KUBECONFIG =
      """
      { apiVersion: v1, kind: Config, current-context: test,
        clusters: [{ name: test, cluster: { server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true } }],
        users: [{ name: test, user: { token: "%s" } }],
        contexts: [{ name: test, context: { cluster: test, user: test } }] }
      """;

  private final Deque<ChildProcess> processes = new ArrayDeque<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int proxyPort = FreePorts.next();
  private final Path programs = Programs.require("kube-apiserver").getParent();
  private final Path directory;

  ControlPlane(Path directory) throws IOException {
    this.directory = Files.createDirectories(directory);
  }

  void start() throws IOException {
    String etcd = "http://127.0.0.1:" + FreePorts.next();
    String token = UUID.randomUUID().toString();
    int port = FreePorts.next();
    Files.writeString(kubeconfig(), KUBECONFIG.formatted(port, token));
    Files.writeString(directory.resolve("tokens"), token + ",test,test,system:masters\n");
    Launcher.of(Programs.require("openssl"), "genrsa", "-out", directory.resolve("key")).run();
    start(
        Launcher.of(Programs.require("etcd"), "--data-dir=etcd", "--listen-client-urls=" + etcd)
            .arguments("--advertise-client-urls=" + etcd)
            .arguments("--listen-peer-urls=http://127.0.0.1:" + FreePorts.next()));
    start(
            Launcher.of(programs.resolve("kube-apiserver"), "--etcd-servers=" + etcd)
                .arguments("--bind-address=127.0.0.1", "--secure-port=" + port, "--cert-dir=.")
                .arguments("--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none")
                .arguments("--token-auth-file=tokens", "--service-account-issuer=test")
                .arguments("--service-account-key-file=key")
                .arguments("--service-account-signing-key-file=key")
                .arguments(
                    "--disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection"))
        .await("serve", this::restrictsPods);
    start(
        Launcher.of(programs.resolve("kube-controller-manager"), "--kubeconfig=config")
            .arguments("--controllers=statefulset,job,garbagecollector")
            .arguments("--leader-elect=false", "--secure-port=0"));
    start(kubectl().arguments("proxy", "--port=" + proxyPort)).awaitOutput("Starting to serve");
  }

  private ChildProcess start(Launcher program) {
    processes.push(program.directory(directory).start());
    return processes.getFirst();
  }

  private boolean restrictsPods() {
    Launcher label =
        kubectl()
            .arguments("label", "namespace", "default")
            .arguments("pod-security.kubernetes.io/enforce=restricted")
            .arguments("pod-security.kubernetes.io/warn=restricted");
    return label.tryRun().status() == 0;
  }

  /** The {@code kubectl} of this control plane. An unknown field or a warning makes it fail. */
  Launcher kubectl() {
    return Launcher.of(programs.resolve("kubectl"), "--kubeconfig=" + kubeconfig())
        .arguments("--warnings-as-errors");
  }

  Path kubeconfig() {
    return directory.resolve("config");
  }

  /** Reads a resource of the core API, such as {@code pods} or {@code secrets/NAME}. */
  JsonNode get(String resource) throws IOException, InterruptedException {
    return new ObjectMapper().readTree(send(request(resource)));
  }

  void patchStatus(String pod, String status) throws IOException, InterruptedException {
    send(
        request("pods/" + pod + "/status")
            .header("Content-Type", "application/merge-patch+json")
            .method("PATCH", HttpRequest.BodyPublishers.ofString("{\"status\":" + status + "}")));
  }

  private HttpRequest.Builder request(String resource) {
    return HttpRequest.newBuilder(
        URI.create("http://127.0.0.1:" + proxyPort + "/api/v1/namespaces/default/" + resource));
  }

  private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  @Override
  public void close() {
    processes.forEach(ChildProcess::kill);
    processes.forEach(ChildProcess::close);
  }
}
