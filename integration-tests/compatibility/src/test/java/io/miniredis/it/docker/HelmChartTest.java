package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Launcher.Result;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lints and renders the Helm chart. {@link KubernetesTest} installs it. */
@Tag("external")
class HelmChartTest {
  private static final Path CHART = DocPage.ROOT.resolve("distribution/helm");
  private static final DocPage GUIDE = DocPage.of("guides/kubernetes.md");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Install",
        "A single server",
        "TLS",
        "ACL users",
        "Network access",
        "Monitoring",
        "Fit it into your platform"
      })
  void theValuesOfTheGuidePassTheLinter(String heading, @TempDir Path directory)
      throws IOException {
    Path values =
        Files.writeString(directory.resolve("values.yaml"), GUIDE.blocks(heading, "yaml").get(0));

    helm("lint").arguments("--strict", "--values", values).run();
    helm("template")
        .arguments("--values", values)
        .run(); // the linter ignores the chart's own checks
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=3                                          | properties 'replicas' not allowed
          backup.interval=60                                  | properties 'interval' not allowed
          replicaCount=2                                      | must be one of 1, 3, 5, 7
          resources.limits.memory=null                        | memory
          auth.existingSecret=                                | auth.existingSecret is required
          fullnameOverride=Redis                              | must be a DNS label
          tls.enabled=true                                    | needs tls.existingSecret
          tls.existingSecret=tls                              | set tls.enabled
          replicaCount=1,sentinel.enabled=true                | a single server has no Sentinels
          persistence.enabled=false                           | need volumes
          replicaCount=1,persistence.enabled=false            | a backup cannot be restored
          console.enabled=false,console.hosts={a}             | set console.enabled
          console.hosts={a}                                   | networkPolicy.consoleFrom
          service.type=LoadBalancer                           | add an ipBlock
          metrics.prometheusRule.enabled=true                 | set metrics.podMonitor.enabled
          metrics.podMonitor.enabled=true                     | set networkPolicy.metricsFrom to
          preStopSeconds=31                                   | preStopSeconds + 30
          config.requirepass=secret                           | put it into the Secret
          config.cluster-force-recovery=yes                   | it would apply at every start
          extraEnv[0].name=MINI_REDIS_PORT                    | the setting port is not allowed
          resources.requests.memory=1.5Gi                     | exceeds its limit
          resources.limits.memory=512m                        | at least 96Mi
          backup.enabled=false,backup.keep=3                  | backup.keep has no effect
          metrics.podMonitor.labels.a=b                       | labels has no effect
          auth.keys.sentinelPassword=s                        | without sentinel.enabled
          config.hz=5,extraEnv[0].name=MINI_REDIS_HZ          | appears twice
          extraVolumes[0].name=data                           | already has a volume
          extraVolumeMounts[0].mountPath=/data                | has a volume at /data
          extraVolumeMounts[0].name=other                     | has no volume other
          commonLabels.helm\\.sh/chart=x                      | sets the label
          """)
  void badValuesAreRefusedWithAdvice(String values, String advice) {
    Result result = helm("template").arguments("--set", values).tryRun();

    assertThat(result.status()).isNotZero();
    assertThat(result.output()).contains(advice);
  }

  @Test
  void limitsAloneSetTheRequests() {
    assertThat(
            render(
                "statefulset.yaml", "--set=resources.limits.memory=8Gi,resources.limits.cpu=500m"))
        .containsIgnoringWhitespaces("requests: cpu: 500m memory: 8Gi");
  }

  /** kubectl apply changes these even if it is refused the StatefulSet. */
  @Test
  void theOtherResourcesWorkWithThePodsOfAnyReplicaCount() {
    String one = "--set=replicaCount=1,networkPolicy.enabled=false";
    String three = "--set=replicaCount=3";

    assertThat(render("services.yaml", one)).contains("targetPort: writable");
    assertThat(render("services.yaml", three)).contains("targetPort: writable");
    assertThat(render("statefulset.yaml", one)).contains("writable, containerPort: 6379");
    assertThat(render("statefulset.yaml", three)).contains("writable, containerPort: 6380");
    assertThat(render("restore.yaml", one)).contains("restore-1b-0");
    assertThat(render("restore.yaml", three)).doesNotContain("restore-1b-0");
  }

  @Test
  void theValuesOfAPlatformReachEveryResource(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"),
            GUIDE.blocks("Fit it into your platform", "yaml").get(0));

    String rendered =
        helm("template")
            .arguments("--values", CHART.resolve("examples/backup-copy.yaml"), "--values", values)
            .arguments("--set=initContainers[0].name=prepare,initContainers[0].image=tool")
            .arguments(
                "--set=global.storageClass=fast,global.imagePullSecrets={pull},global.other=1")
            .arguments("--set=tls.enabled=true,tls.existingSecret=tls,tls.keys.ca=root.pem")
            .run();

    assertThat(rendered.split("\n---\n", -1))
        .filteredOn(resource -> resource.contains("kind:"))
        .hasSize(9)
        .allSatisfy(resource ->
            assertThat(resource).contains("\n    team: shop", "\n    example.org/owner: shop"));
    assertThat(rendered)
        .contains(
            "mirror.example.org/shop/mini-redis:",
            "{\"name\":\"pull\"}",
            "storageClassName: \"fast\"")
        .contains("auth/redis-password", "auth/bus", "tls/root.pem")
        .contains("name: prepare", "name: backup-copy", "release-name-backups")
        .doesNotContain("registry.example.org", "auth/password");
  }

  @Test
  void settingsSurviveTheTypesOfYaml(@TempDir Path directory) throws IOException {
    Path values =
        Files.writeString(
            directory.resolve("values.yaml"),
            "{ replicaCount: 1, config: { appendonly: no, maxmemory: 500000000, save: '' } }");

    assertThat(render("statefulset.yaml", "--values=" + values))
        .containsIgnoringWhitespaces("MINI_REDIS_APPENDONLY value: \"no\"")
        .containsIgnoringWhitespaces("MINI_REDIS_MAXMEMORY value: \"500000000\"")
        .containsIgnoringWhitespaces("MINI_REDIS_SAVE value: \"\"");
  }

  @Test
  void aSingleServerWithoutSavePointsStillUsesItsVolume() {
    assertThat(render("statefulset.yaml", "--set=replicaCount=1"))
        .doesNotContain("MINI_REDIS_APPENDONLY");
    assertThat(render("statefulset.yaml", "--set=replicaCount=1,config.save="))
        .containsIgnoringWhitespaces("MINI_REDIS_APPENDONLY value: \"yes\"");
  }

  /** With equal labels, each Service would also send clients to the other's pods. */
  @Test
  void twoSubchartsOfOneReleaseHaveTheirOwnNamesAndLabels(@TempDir Path parent) throws IOException {
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies:
          - { name: mini-redis, version: 1.0.0, alias: cache }
          - { name: mini-redis, version: 1.0.0, alias: queue }
        """);
    Launcher.of(Programs.require("helm"), "package", CHART, "--version=1.0.0")
        .arguments("--destination", parent.resolve("charts"))
        .run();

    String rendered =
        Launcher.of(Programs.require("helm"), "template", "shop", parent)
            .arguments("--set=cache.auth.existingSecret=a,queue.auth.existingSecret=b")
            .run();

    assertThat(rendered)
        .contains("name: shop-cache\n", "name: shop-queue\n")
        .contains("instance: \"shop-cache\"", "instance: \"shop-queue\"")
        .doesNotContainPattern("instance: \"?shop\"?\n");
  }

  @Test
  void anEmptyListOfPeersOpensNoPort() {
    assertThat(render("networkpolicy.yaml", "--set-json=networkPolicy.clientsFrom=[]"))
        .contains("9121")
        .doesNotContain("6379", "8001");
  }

  @Test
  void metricsAreOpenOnlyToTheOwnNamespaceUnlessPeersAreNamed() {
    String monitored = "--set=metrics.podMonitor.enabled=true";

    assertThat(render("networkpolicy.yaml"))
        .containsIgnoringWhitespaces("- from: - podSelector: {} ports: [{ port: 9121 }]")
        .doesNotContain("namespaceSelector");
    assertThat(render("networkpolicy.yaml", monitored, metricsFrom("{\"podSelector\": {}}")))
        .containsIgnoringWhitespaces("- from: - podSelector: {} ports: [{ port: 9121 }]");
    assertThat(render("networkpolicy.yaml", monitored, metricsFrom("{\"namespaceSelector\": {}}")))
        .containsIgnoringWhitespaces("- from: - namespaceSelector: {} ports: [{ port: 9121 }]");
    assertThat(render("networkpolicy.yaml", metricsFrom(""))).doesNotContain("9121");
  }

  private static String metricsFrom(String peers) {
    return "--set-json=networkPolicy.metricsFrom=[" + peers + "]";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1.33.4             | replicaCount=3                    | 6
          1.27.3-eks-2d98532 | minReadySeconds=31                | 17
          1.33.4             | readinessProbe.periodSeconds=null | 2
          1.33.4             | minReadySeconds=0                 | 1
          1.33.4             | replicaCount=1                    | ''
          1.34.0-gke.1       | replicaCount=3                    | ''
          """)
  void whereARolloutIgnoresMinReadySecondsTheProbeTakesThatTime(
      String kubernetes, String values, String successes) {
    String rendered = render("statefulset.yaml", "--kube-version=" + kubernetes, "--set=" + values);

    assertThat(
            Pattern.compile("successThreshold: (\\d+)")
                .matcher(rendered)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(" ")))
        .isEqualTo(successes);
  }

  @Test
  void kubernetesExpandsNoVariableInASettingOfTheUser() {
    assertThat(render("statefulset.yaml", "--set-literal=config.masterauth=a$$b$(POD)"))
        .containsIgnoringWhitespaces("MINI_REDIS_MASTERAUTH value: \"a$$$$b$$(POD)\"")
        .containsIgnoringWhitespaces("MINI_REDIS_CLUSTER_ANNOUNCE_IP value: \"$(POD).");
  }

  @Test
  void everyAlertIsRestrictedToTheJobOfThePodMonitor(@TempDir Path directory) throws IOException {
    String enabled =
        "--set=metrics.podMonitor.enabled=true,metrics.prometheusRule.enabled=true,"
            + "networkPolicy.enabled=false";
    String resource = render("prometheusrule.yaml", enabled);
    Path rules =
        Files.writeString(
            directory.resolve("rules.yml"), resource.substring(resource.indexOf("  groups:")));
    long alerts =
        Files.readAllLines(CHART.resolve("alerts.yml")).stream()
            .filter(line -> line.contains("- alert:"))
            .count();

    assertThat(Launcher.of(Programs.require("promtool"), "check", "rules", rules).run())
        .contains(alerts + " rules found");
    assertThat(render("podmonitor.yaml", enabled)).contains("\"shop/cache-mini-redis\"");
    assertThat(resource.split("- alert:", -1))
        .filteredOn(rule -> rule.contains("expr:"))
        .allSatisfy(rule ->
            assertThat(rule.substring(rule.indexOf("expr:")))
                .contains("{job=\"shop/cache-mini-redis\"")
                .doesNotContainPattern("miniredis_\\w++(?!\\{job=)"));
  }

  private static String render(String template, String... values) {
    return helm("template")
        .arguments("--name-template=cache", "--namespace=shop", values)
        .arguments("--show-only", "templates/" + template)
        .run();
  }

  private static Launcher helm(String command) {
    return Launcher.of(
        Programs.require("helm"),
        command,
        CHART,
        "--set",
        "auth.existingSecret=secret,image.repository=registry.example.org/shop/mini-redis");
  }
}
