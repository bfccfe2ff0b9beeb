package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The settings of single job groups, and the costs of jobs. */
class ConsoleTenantsTest extends BrowserTestBase {

  @Test
  void aGroupGetsItsOwnSettingsWhichExplainItsWaitAndAreReset() {
    given("Q.CREATE docs GROUPLEASED 0 GROUPACTIVE 1", "Q.PUT docs x GROUP cosy");
    open("queues?queue=docs&tab=groups");
    browser.click("Configure…");
    browser.type("Job group", "acme");
    browser.type("Weight", "1000001");
    browser.type("Active limit", "2");
    browser.click("Save");
    browser.sees("WEIGHT must be");
    browser.type("Weight", "4");
    browser.confirm("Save");
    browser.sees("Job group acme", "Weight: 4 · Active limit: 2", "Active jobs: 0 of 2");

    given(
        "Q.MPUT docs GROUP acme IDS 3 a b c VALUES 3 anna ben chloe",
        "Q.GET docs COUNT 9 LEASE 600000",
        "Q.FAIL docs a DELAY 600000");
    browser.click("Settings…");
    browser.type("Size limit", "2");
    given("Q.ALTERGROUP docs acme WEIGHT 5");
    browser.photograph("group-settings");
    browser.confirm("Save");
    browser.sees("Weight: 5", "limit of 2 jobs (GROUPSIZE)", "Pending retries: 1");
    browser.photograph("altered-group");
    browser.click("chloe");
    browser.sees("State ready", "limit of 2 active jobs (GROUPACTIVE)");
    browser.confirm("Close");

    open("queues?queue=docs&tab=groups");
    browser.sees("2 job groups", "acme full at its limit of active jobs");
    browser.photograph("altered-groups");
    browser.click("Own settings");
    browser.sees("1 job group");
    browser.seesNo("cosy");
    browser.click("acme");
    browser.click("Reset settings");
    browser.photograph("reset-group");
    browser.confirm("Reset");
    browser.seesNo("Weight");
    assertThat(server.execute("Q.INFO", "docs", "GROUP", "acme").toString())
        .doesNotContain("weight");
  }

  @Test
  void aJobIsAddedWithACostThatHoldsItBackAndTheWholeQueueIsWoken() {
    given(
        "Q.CREATE calls GROUPLEASED 0 COSTRATE 1000 RATEWINDOW 3600000",
        "Q.PUT calls later DELAY 3600000",
        "Q.PUT calls first COST 600",
        "Q.GET calls",
        "Q.FAIL calls 2 DELAY 3600000");
    open("queues?queue=calls");
    browser.click("Add job");
    browser.type("Payload", "second");
    browser.type("Job group", "acme");
    browser.type("Cost", "700");
    browser.photograph("add-job-with-cost");
    browser.click("Add job");
    browser.sees("Cost 700", "cost limit of 1,000 in 1 h");
    browser.photograph("job-with-cost");
    browser.confirm("Close");

    browser.click("Wake");
    browser.photograph("wake-queue");
    browser.confirm("Wake");
    browser.sees("Woke 1 job.", "Ready 2", "Delayed 1", "Cost limit 1,000 in 1 h");
    browser.photograph("cost-limit");
  }
}
