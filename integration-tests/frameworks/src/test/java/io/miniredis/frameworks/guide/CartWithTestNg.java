package io.miniredis.frameworks.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import org.testng.annotations.AfterClass;
import org.testng.annotations.BeforeClass;
import org.testng.annotations.BeforeMethod;
import org.testng.annotations.Test;

@Test(singleThreaded = true)
public class CartWithTestNg {
  MiniRedis server;

  @BeforeClass
  void start() {
    server = MiniRedis.start(); // clients connect to server.uri()
  }

  @BeforeMethod
  void reset() {
    server.reset();
  }

  @AfterClass(alwaysRun = true)
  void stop() {
    server.close();
  }

  public void oneItemIsAdded() {
    assertThat(server.execute("RPUSH", "cart", "apples").number()).isEqualTo(1);
  }

  public void twoItemsAreAdded() {
    assertThat(server.execute("RPUSH", "cart", "apples", "pears").number()).isEqualTo(2);
  }
}
