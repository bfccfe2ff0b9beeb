package io.miniredis.it.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs the pods of a {@link ControlPlane} in Docker, with their arguments, environment, names,
 * user, memory limit and volumes, and reports when they are ready or have ended.
 */
final class DockerKubelet implements AutoCloseable {
  /** These two commands of kubectl would ask a kubelet. */
  private static final String KUBECTL =
      """
      #!/bin/bash
      case "$1 $2" in
        'exec -i') exec docker exec -i "ID-$3" "${@:5}" ;;
        'exec '*) exec docker exec "ID-$2" "${@:4}" ;;
        'logs job/'*) exec docker logs "$(docker ps -alq --filter "name=ID-${2#job/}")" ;;
      esac
      exec KUBECTL "$@"
      """;

  private final String id = "mini-redis-test-" + UUID.randomUUID().toString().substring(0, 8);
  private final ControlPlane api;
  private final String image;
  private final Path secrets;
  private final Map<String, String> containers = new HashMap<>(); // by the uid of the pod
  private final Set<String> volumes = new HashSet<>();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  DockerKubelet(ControlPlane api, String image, Path secrets) {
    this.secrets = secrets;
    this.api = api;
    this.image = image;
    docker("network", "create", id);
    var unused = thread.scheduleWithFixedDelay(this::syncOrReport, 0, 200, TimeUnit.MILLISECONDS);
  }

  /** A script that takes the place of kubectl. */
  String kubectl() {
    return KUBECTL
        .replace("ID-", id + "-")
        .replace("KUBECTL", String.join(" ", api.kubectl().command()));
  }

  private void syncOrReport() {
    try {
      sync();
    } catch (IOException | InterruptedException | RuntimeException | AssertionError e) {
      System.out.println("The kubelet tries again: " + e);
    }
  }

  private void sync() throws IOException, InterruptedException {
    Map<String, JsonNode> pods = new HashMap<>();
    api.get("pods").path("items").forEach(pod -> pods.put(pod.at("/metadata/uid").asText(), pod));
    for (String uid : Set.copyOf(containers.keySet())) {
      if (!pods.containsKey(uid)) {
        docker("rm", "--force", "--volumes", containers.remove(uid));
      }
    }
    for (var pod : pods.entrySet()) {
      if (!containers.containsKey(pod.getKey())) {
        containers.put(pod.getKey(), run(pod.getValue()));
      } else if (pod.getValue().at("/status/phase").asText().equals("Pending")) {
        report(pod.getValue(), containers.get(pod.getKey()));
      }
    }
  }

  private String run(JsonNode pod) throws IOException, InterruptedException {
    JsonNode spec = pod.path("spec");
    JsonNode container = spec.at("/containers/0");
    assertThat(container.has("command")).as("the image's entry point is replaced").isFalse();
    JsonNode user = spec.path("securityContext");
    String name = id + "-" + pod.at("/metadata/name").asText();
    Launcher run =
        Launcher.of("docker", "run", "--detach", "--name", name, "--network", id)
            .arguments("--user", user.path("runAsUser") + ":" + user.path("runAsGroup"))
            .arguments("--cap-drop=ALL", "--security-opt=no-new-privileges", "--no-healthcheck")
            .arguments("--read-only=" + container.at("/securityContext/readOnlyRootFilesystem"))
            .arguments("--memory=" + container.at("/resources/limits/memory").asText() + "B")
            .arguments("--env=MINI_REDIS_JAVA_OPTS=-XX:TieredStopAtLevel=1")
            .arguments(mounts(spec, container));
    if (spec.has("subdomain")) {
      String host = spec.path("hostname").asText() + "." + spec.path("subdomain").asText();
      run.arguments("--network-alias", host, "--network-alias", host + ".default.svc");
    }
    // Docker counts its own ports per address, so they would collide with those of Testcontainers.
    for (JsonNode port : container.path("ports")) {
      run.arguments("-p", "127.0.0.1:" + FreePorts.next() + ":" + port.get("containerPort"));
    }
    Map<String, String> variables = environment(pod, container);
    variables.forEach((key, value) -> run.arguments("--env", key + "=" + value));
    run.arguments(image);
    container.path("args").forEach(argument -> run.arguments(expand(argument, variables)));
    run.run();
    return name;
  }

  /** A claim is a volume that is empty at first, and belongs to root and {@code fsGroup}. */
  private List<String> mounts(JsonNode spec, JsonNode container)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>();
    List<String> fresh = new ArrayList<>();
    for (JsonNode mount : container.path("volumeMounts")) {
      String path = mount.path("mountPath").asText();
      JsonNode volume = named(spec.path("volumes"), mount.path("name"));
      if (volume.has("emptyDir")) {
        options.add("--tmpfs=" + path + ":exec");
        continue;
      }
      if (volume.has("secret")) {
        options.add("--volume=" + files(volume.at("/secret/secretName")) + ":" + path + ":ro");
        continue;
      }
      JsonNode claim =
          api.get(
              "persistentvolumeclaims/" + volume.at("/persistentVolumeClaim/claimName").asText());
      assertThat(claim.at("/metadata/uid").asText()).as("%s", claim).isNotEmpty();
      String source = id + "-" + claim.at("/metadata/uid").asText();
      options.add("--volume=" + source + ":" + path + ":nocopy");
      if (volumes.add(source)) {
        fresh.add("--volume=" + source + ":/claims/" + source);
      }
    }
    if (!fresh.isEmpty()) {
      String own = "chgrp %s /claims/* && chmod 2775 /claims/*";
      Launcher.of("docker", "run", "--rm", "--network=none")
          .arguments(fresh)
          .arguments(image, "sh", "-c", own.formatted(spec.at("/securityContext/fsGroup")))
          .run();
    }
    return options;
  }

  /** Writes the keys of a Secret to a new directory. */
  private Path files(JsonNode secret) throws IOException, InterruptedException {
    var readable = PosixFilePermissions.fromString("rwxr-xr-x");
    Path directory = Files.createTempDirectory(secrets, "secret");
    for (var key : api.get("secrets/" + secret.asText()).required("data").properties()) {
      Path file = Files.write(directory.resolve(key.getKey()), key.getValue().binaryValue());
      Files.setPosixFilePermissions(file, readable);
    }
    return Files.setPosixFilePermissions(directory, readable);
  }

  private static String expand(JsonNode text, Map<String, String> variables) {
    String expanded = text.asText();
    for (var variable : variables.entrySet()) {
      expanded = expanded.replace("$(" + variable.getKey() + ")", variable.getValue());
    }
    return expanded;
  }

  private Map<String, String> environment(JsonNode pod, JsonNode container)
      throws IOException, InterruptedException {
    Map<String, String> variables = new LinkedHashMap<>();
    for (JsonNode variable : container.path("env")) {
      JsonNode secret = variable.at("/valueFrom/secretKeyRef");
      String value = expand(variable.path("value"), variables);
      if (!secret.isMissingNode()) {
        JsonNode data = api.get("secrets/" + secret.path("name").asText()).path("data");
        JsonNode stored = data.path(secret.path("key").asText());
        if (stored.isMissingNode()) {
          assertThat(secret.path("optional").asBoolean()).as("%s is optional", secret).isTrue();
          continue;
        }
        value = new String(Base64.getDecoder().decode(stored.asText()), UTF_8);
      } else if (variable.has("valueFrom")) {
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
        value = pod.requiredAt("/" + field.replace('.', '/')).asText();
      }
      variables.put(variable.path("name").asText(), value);
    }
    return variables;
  }

  private void report(JsonNode pod, String container) throws IOException, InterruptedException {
    String name = pod.at("/metadata/name").asText();
    if (pod.at("/spec/restartPolicy").asText().equals("Never")) {
      String phase = docker("wait", container).equals("0") ? "Succeeded" : "Failed";
      api.patchStatus(name, "{\"phase\":\"" + phase + "\"}");
    } else if (isReady(pod.at("/spec/containers/0"), container)) {
      // A rollout waits until the pod has been ready for minReadySeconds.
      Instant since = Instant.now().minusSeconds(60).truncatedTo(ChronoUnit.SECONDS);
      api.patchStatus(
          name,
          """
          {"phase":"Running","conditions":[{"type":"Ready","status":"True","lastTransitionTime":"%s"}]}\
          """
              .formatted(since));
    }
  }

  private static boolean isReady(JsonNode spec, String container) {
    JsonNode probe = spec.at("/readinessProbe/httpGet");
    JsonNode port = named(spec.path("ports"), probe.path("port")).path("containerPort");
    String address = docker("port", container, port);
    try {
      URI.create("http://" + address + probe.path("path").asText()).toURL().openStream().close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static JsonNode named(JsonNode list, JsonNode name) {
    for (JsonNode element : list) {
      if (element.path("name").equals(name)) {
        return element;
      }
    }
    throw new AssertionError(name + " is not in " + list);
  }

  private static String docker(Object... arguments) {
    return Launcher.of("docker").arguments(arguments).run().strip();
  }

  @Override
  public void close() {
    thread.close();
    for (String container : containers.values()) {
      System.out.println(container + ":\n" + docker("logs", "--tail=20", container));
      docker("rm", "--force", "--volumes", container);
    }
    volumes.forEach(volume -> docker("volume", "rm", volume));
    docker("network", "rm", id);
  }
}
