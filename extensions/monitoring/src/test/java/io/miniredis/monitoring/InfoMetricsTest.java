package io.miniredis.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.metrics.DurationHistogram;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** INFO's lines, and the metrics that become of them. */
class InfoMetricsTest {
  private static String metrics(String info) {
    return InfoMetrics.of(info, false);
  }

  @Test
  void aFieldIsASampleWithItsHelpAndType() {
    assertThat(metrics("# Clients\r\nconnected_clients:3\r\n"))
        .contains(
            """
            # HELP miniredis_connections Connected clients.
            # TYPE miniredis_connections gauge
            miniredis_connections 3.0
            """);
  }

  @Test
  void samplesOfOneMetricShareTheirHeader() {
    assertThat(metrics("keyspace_hits:2\nkeyspace_misses:1\n"))
        .contains(
            """
            # TYPE miniredis_keyspace_lookups_total counter
            miniredis_keyspace_lookups_total{result="hit"} 2.0
            miniredis_keyspace_lookups_total{result="miss"} 1.0
            """);
  }

  @Test
  void aStatusIsOneIfItIsGood() {
    assertThat(
            metrics(
                "rdb_last_bgsave_status:err\naof_last_write_status:ok\nmaster_link_status:up\n"))
        .contains(
            "miniredis_rdb_last_bgsave_status 0.0\n",
            "miniredis_aof_last_write_status 1.0\n",
            "miniredis_master_link_up 1.0\n");
  }

  @Test
  void aMissingFieldHasNoMetric() {
    assertThat(metrics("")).doesNotContain("connections", "log_lines_lost");
  }

  @Test
  void databasesAreLabels() {
    assertThat(metrics("db0:keys=5,expires=1\ndb11:keys=7,expires=0\n"))
        .contains(
            "miniredis_keys{db=\"0\"} 5.0\nminiredis_keys{db=\"11\"} 7.0\n",
            "miniredis_keys_expiring{db=\"0\"} 1.0\n");
  }

  @Test
  void theKeyOfAQueueIsNeverReadAsFigures() {
    String info = "queue0:db=0,ready=1,key=b\nqueue1:db=0,ready=2,key=a,ready=7,key=b\n";
    assertThat(metrics(info + "queue2:db=0,ready=3,key=c\u2028d\n"))
        .contains(
            "{db=\"0\",queue=\"b\",state=\"ready\"} 1\n",
            "{db=\"0\",queue=\"a,ready=7,key=b\",state=\"ready\"} 2\n",
            "{db=\"0\",queue=\"c\u2028d\",state=\"ready\"} 3\n");
  }

  @Test
  void aQueueHasItsPauseAndAHistogramOfTheTimesFromPutToDone() {
    String figures =
        "paused=1,completed=3,completed_ms=4500,completed_le_100=1,completed_le_1000=2";
    assertThat(metrics("queue0:db=0," + figures + ",key=q\n"))
        .contains(
            "miniredis_queue_paused{db=\"0\",queue=\"q\"} 1\n",
            """
            # TYPE miniredis_queue_completion_seconds histogram
            miniredis_queue_completion_seconds_bucket{db="0",queue="q",le="0.1"} 1
            miniredis_queue_completion_seconds_bucket{db="0",queue="q",le="1"} 2
            miniredis_queue_completion_seconds_bucket{db="0",queue="q",le="+Inf"} 3
            miniredis_queue_completion_seconds_count{db="0",queue="q"} 3
            miniredis_queue_completion_seconds_sum{db="0",queue="q"} 4.5
            """);
  }

  @Test
  void theGroupsOfAQueueHaveItsLabelsAndTheirRanksOrOnRequestTheirNames() {
    String info =
        """
        queue0:db=0,ready=1,key=mail
        queue1:db=2,ready=9,key=hooks
        queue1_largest0:jobs=7,group=a"b,jobs=1,group=c
        queue1_largest1:jobs=2,group=acme
        queue1_oldest0:oldest_ready_ms=1500,group=acme
        """;
    assertThat(metrics(info))
        .contains(
            "queue_group_jobs{db=\"2\",queue=\"hooks\",group=\"1\"} 7\n",
            "queue_group_jobs{db=\"2\",queue=\"hooks\",group=\"2\"} 2\n",
            "queue_group_oldest_ready_seconds{db=\"2\",queue=\"hooks\",group=\"1\"} 1.5\n")
        .doesNotContain("acme", "group=c");
    assertThat(InfoMetrics.of(info, true))
        .contains(
            "queue_group_jobs{db=\"2\",queue=\"hooks\",group=\"a\\\"b,jobs=1,group=c\"} 7\n",
            "queue_group_oldest_ready_seconds{db=\"2\",queue=\"hooks\",group=\"acme\"} 1.5\n");
  }

  @Test
  void theFiguresOfAQueueHaveItsDatabaseAndKeyAsLabels() {
    String figures =
        "ready=3,oldest_ready_ms=1500,delayed=0,leased=1,suspended=0,dead=2,total_put=9,total_done=3,"
            + "total_failed=4,total_expired=5,total_dead=2,total_stale=0,gathers_waiting=6,no_worker=7"
            + ",stalled_ms=2500,unattended_ms=500";
    assertThat(
            metrics(
                "queues:2\nqueue0:db=1,"
                    + figures
                    + ",key=a\"b\\x0a,c:d=e\n"
                    + "queue_others:db=*,"
                    + figures
                    + ",key=*\n"))
        .contains(
            "miniredis_queues 2.0\n",
            """
            # TYPE miniredis_queue_jobs gauge
            miniredis_queue_jobs{db="1",queue="a\\"b\\\\x0a,c:d=e",state="ready"} 3
            miniredis_queue_jobs{db="*",queue="*",state="ready"} 3
            """,
            "miniredis_queue_blocked_jobs{db=\"*\",queue=\"*\",reason=\"no_worker\"} 7\n",
            "miniredis_queue_stalled_seconds{db=\"*\",queue=\"*\"} 2.5\n",
            "miniredis_queue_unattended_seconds{db=\"*\",queue=\"*\"} 0.5\n",
            "miniredis_queue_oldest_ready_seconds{db=\"*\",queue=\"*\"} 1.5\n",
            "miniredis_queue_jobs_total{db=\"*\",queue=\"*\",event=\"failed\"} 4\n")
        .containsOnlyOnce("# HELP miniredis_queue_jobs_total");
  }

  @Test
  void durationsAreInSeconds() {
    assertThat(
            metrics(
                """
                cmdstat_config|get:calls=2,usec=1500,usec_per_call=750.00,failed_calls=0
                latency_percentiles_usec_config|get:p50=0.123,p99.9=7667.711,p50.0=0.123
                """))
        .containsOnlyOnce("quantile=\"0.5\"")
        .contains(
            "_seconds_count{command=\"config|get\"} 2\n",
            "_seconds_sum{command=\"config|get\"} 0.0015\n",
            "_seconds{command=\"config|get\",quantile=\"0.5\"} 1.23E-7\n",
            "_seconds{command=\"config|get\",quantile=\"0.999\"} 0.007667711\n");
  }

  @Test
  void aHistogramHasCumulativeBucketsInSeconds() {
    DurationHistogram times = new DurationHistogram();
    LongStream.of(125_000, 125_001, 2_000_000_000L, 60_000_000_000L).forEach(times::record);
    assertThat(metrics("cluster_fsync_duration:" + times.toInfo()))
        .contains(
            "# TYPE miniredis_cluster_fsync_duration_seconds histogram\n",
            "_seconds_bucket{le=\"0.000125\"} 1\n",
            "_seconds_bucket{le=\"0.00025\"} 2\n",
            "_seconds_bucket{le=\"1.024\"} 2\n",
            "_seconds_bucket{le=\"16.384\"} 3\n",
            "_seconds_bucket{le=\"+Inf\"} 4\n",
            "_seconds_count 4\n",
            "_seconds_sum 62.00025\n");
  }

  @Test
  void membersAndAlarmsAreLabels() {
    assertThat(
            metrics(
                """
                cluster_member0:healthy=0,lag=12,address=::1:7000
                cluster_alarm_unreachable:active=1
                cluster_lag_ms:1500
                cluster_config_drift:2
                cluster_config_waits_for:a:7000 b:7000
                """))
        .contains(
            "miniredis_cluster_member_healthy{member=\"::1:7000\"} 0\n",
            "miniredis_cluster_member_lag_bytes{member=\"::1:7000\"} 12\n",
            "miniredis_cluster_alarm{alarm=\"unreachable\"} 1.0\n",
            "miniredis_cluster_config_drift{waits_for=\"a:7000 b:7000\"} 2.0\n",
            "miniredis_cluster_lag_seconds 1.5\n");
  }

  @Test
  void errorCodesThatScriptsMakeUpCountAsOne() {
    assertThat(
            metrics(
                "errorstat_ERR:count=4\nerrorstat_my-secret:count=1\nerrorstat_Other:count=2\n"))
        .contains("{code=\"ERR\"} 4.0\n", "{code=\"other\"} 3.0\n")
        .doesNotContain("secret");
  }
}
