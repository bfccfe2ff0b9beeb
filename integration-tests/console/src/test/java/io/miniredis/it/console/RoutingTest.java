package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Requests to the console of one shard about the keys of the other, over HTTP. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutingTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private EmbeddedCluster cluster;
  private MiniRedis near;
  private MiniRedis far;
  private String token = "";

  @BeforeAll
  void start() {
    cluster = MiniRedis.cluster(2).console().start();
    near = cluster.masterOf("b");
    far = cluster.masterOf("a");
  }

  @BeforeEach
  void reset() {
    cluster.reset();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void theOtherNodeAppliesTheAclOfTheUser() throws Exception {
    cluster.execute("MSET", "cart:{a}", "1", "secret:{a}", "2");
    cluster.execute("Q.PUT", "cart:jobs:{a}", "1");
    cluster.execute("Q.PUT", "secret:jobs:{a}", "1");
    signIn("~cart:* +@read");

    assertThat(post("keys", "{'flat':true}")).contains("cart:{a}").doesNotContain("secret");
    assertThat(post("queues", "{}")).contains("cart:jobs:{a}").doesNotContain("secret");
    assertThat(post("run", "{'commands':[['GET','cart:{a}'],['GET','secret:{a}']]}"))
        .startsWith("[\"1\",{\"$error\":\"NOPERM");
    assertThat(post("delete-keys", "{'names':['cart:{a}']}"))
        .contains("\"changed\":0", "NOPERM User clerk");
    assertThat(post("kill-script", "{'node':'127.0.0.1:" + far.port() + "'}")).contains("NOPERM");
    assertThat(far.execute("ACL", "LOG").toString()).contains("clerk", "secret:{a}");
    assertThat(post("health", "{}")).contains("\"members\":[]", "\"problems\":[]");
  }

  @Test
  void aLargeValueArrivesWholeAndItsConnectionEndsWithTheRequest() throws Exception {
    signIn("~* +@all");
    String value = "0123456789".repeat(70_000);

    assertThat(post("run", "{'commands':[['SET','a','" + value + "'],['GET','a']]}"))
        .isEqualTo("[\"OK\",\"" + value + "\"]");

    Await.until(
        "the connection has ended", () -> !far.execute("CLIENT", "LIST").text().contains("clerk"));
  }

  @Test
  void aKeyOfAMigratingSlotIsFoundOnItsNewShard() throws Exception {
    signIn("~* +@all");
    String slot = "" + EmbeddedCluster.slotOf("a");
    near.execute("CLUSTER", "SETSLOT", slot, "IMPORTING", far.execute("CLUSTER", "MYID").text());
    far.execute("CLUSTER", "SETSLOT", slot, "MIGRATING", near.execute("CLUSTER", "MYID").text());

    assertThat(post("run", "{'commands':[['SET','a','1'],['GET','a']]}"))
        .isEqualTo("[\"OK\",\"1\"]");
  }

  @Test
  void aShardThatIsCutOffIsNamedInEveryResult() throws Exception {
    signIn("~* +@all");
    cluster.execute("SET", "a", "1");
    cluster.partition(far);

    for (String request : new String[] {"keys", "key-names", "queues"}) {
      assertThat(post(request, "{}")).contains("\"missing\":[\"Shard with slots 8192-16383");
    }
    assertThat(post("run", "{'commands':[['DEL','a']]}")).contains("CLUSTERDOWN Shard with slots");
    assertThat(post("health", "{}")).contains("The shard with slots 8192-16383 has no majority");
    cluster.heal();
    assertThat(cluster.execute("GET", "a").text()).isEqualTo("1");
  }

  private void signIn(String rules) throws Exception {
    near.execute(("ACL SETUSER clerk reset on >pw " + rules).split(" "));
    Await.until(
        "the other shard has the user",
        () -> far.execute("ACL", "LIST").equals(near.execute("ACL", "LIST")));
    token =
        post("sign-in", "{'user':'clerk','password':'pw'}")
            .replaceAll(".*\"token\":\"([^\"]+)\".*", "$1");
  }

  private String post(String name, String json) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(near.consoleUri() + "api/" + name))
            .header("Content-Type", "application/json")
            .header("X-Console-Token", token)
            .POST(BodyPublishers.ofString(json.replace('\'', '"')))
            .build();
    return http.send(request, BodyHandlers.ofString()).body();
  }
}
