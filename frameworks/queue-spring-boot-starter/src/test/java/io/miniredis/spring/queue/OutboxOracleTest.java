package io.miniredis.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.JobInfo;
import io.miniredis.client.JobState;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutOptions;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.DatabaseServer;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.annotation.Propagation;

/**
 * The oracle is the same application without the outbox: its data, its session settings, its
 * failures and its jobs must not depend on whether the outbox is on.
 */
@Tag("external")
@Timeout(300)
class OutboxOracleTest {
  private static final int THREADS = 3;
  private static final int ORDERS = 40;

  private static final String SETTINGS =
      "SELECT concat_ws(', ', current_setting('transaction_isolation'),"
          + " current_setting('default_transaction_isolation'), current_setting('search_path'),"
          + " current_setting('statement_timeout'), current_setting('lock_timeout'),"
          + " current_setting('idle_in_transaction_session_timeout'))";

  private static DatabaseServer postgres;

  /** What stands between the transaction manager and the pool. */
  enum Wrapper {
    NONE,
    LAZY,
    /** Lazy connections, with another DataSource for read-only transactions. */
    READ_WRITE_ROUTING,
    /** A router that the outbox does not use: it is given the pool itself. */
    PROXY_OF_THE_MANAGER,
    /** Hides the driver, ignores the access mode, and commits when a connection is closed. */
    OPAQUE
  }

  record Setup(
      Wrapper wrapper, boolean hasPooler, String isolation, boolean autoCommit, boolean hasJpa) {}

  /**
   * @param results what became of each order, by thread
   */
  private record History(
      List<List<String>> results, Set<String> settings, List<Integer> data, List<String> jobs) {}

  @BeforeAll
  static void startDatabase() {
    postgres = DatabaseServer.postgres();
  }

  @AfterAll
  static void stopDatabase() throws IOException {
    if (postgres != null) {
      postgres.close();
    }
  }

  static Stream<Setup> setups() {
    List<Setup> all = new ArrayList<>();
    for (int bits = 0; bits < 8; bits++) {
      for (String isolation : List.of("serializable", "read committed", "repeatable read")) {
        all.add(
            new Setup(Wrapper.NONE, bits % 2 == 0, isolation, bits / 2 % 2 == 1, bits / 4 == 1));
      }
    }
    List<Setup> hardest = new ArrayList<>(List.of(all.remove(0)));
    for (Wrapper wrapper : EnumSet.complementOf(EnumSet.of(Wrapper.NONE))) {
      for (int bits = 0; bits < 4; bits++) {
        (bits == 0 && wrapper != Wrapper.LAZY ? hardest : all)
            .add(new Setup(wrapper, false, "read committed", bits % 2 == 1, bits / 2 == 1));
      }
    }
    return Stream.concat(hardest.stream(), Sample.of(all.stream()));
  }

  @ParameterizedTest
  @MethodSource("setups")
  void theApplicationCannotTellWhetherTheOutboxIsOn(Setup setup) throws IOException {
    History without = run(setup, false);
    History with = run(setup, true);

    assertThat(without.results.toString()).contains("committed", "rolled back", "DuplicateKey");
    assertThat(without.jobs).hasSizeGreaterThan(ORDERS);
    assertThat(with).usingRecursiveComparison().isEqualTo(without);
  }

  private static History run(Setup setup, boolean hasOutbox) throws IOException {
    JdbcTemplate direct = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
    direct.batchUpdate(
        "DROP TABLE IF EXISTS orders, entries, mini_redis_outbox",
        "CREATE TABLE orders (id INT PRIMARY KEY)",
        "CREATE TABLE entries (id INT PRIMARY KEY)",
        "INSERT INTO entries VALUES (0)",
        "ALTER DATABASE postgres SET default_transaction_isolation = '" + setup.isolation + "'");
    try (DatabaseServer pooler = setup.hasPooler ? postgres.pgbouncer(2 * THREADS + 1) : null;
        MiniRedis server = MiniRedis.builder().start();
        MiniRedisQueues observer = MiniRedisQueues.connect(server.uri());
        Shop shop = new Shop(pooler == null ? postgres.url() : pooler.url(), server)) {
      shop.pool.setAutoCommit(setup.autoCommit);
      shop.with("mini-redis.queue.outbox.enabled=" + hasOutbox);
      DataSource wrapped = wrap(shop.pool, setup.wrapper);
      shop.with(wrapped);
      if (setup.hasJpa) {
        shop.withJpa();
      }
      shop.source = setup.wrapper == Wrapper.PROXY_OF_THE_MANAGER ? shop.pool : wrapped;
      shop.start();
      Set<String> settings = ConcurrentHashMap.newKeySet();
      List<CompletableFuture<List<String>>> threads =
          IntStream.range(0, THREADS)
              .mapToObj(thread -> new Customer(shop, new JdbcTemplate(wrapped), thread, settings))
              .map(each -> CompletableFuture.supplyAsync(each::order, t -> new Thread(t).start()))
              .toList();
      List<List<String>> results = threads.stream().map(CompletableFuture::join).toList();
      Await.until("all are sent", () -> !hasOutbox || shop.rows() == 0);

      List<String> jobs = new ArrayList<>();
      observer.queue("q", Codec.string()).admin().peek(JobState.READY, 0, 1000).stream()
          .map(JobInfo::payload)
          .sorted()
          .forEach(jobs::add);
      String data = "SELECT id FROM entries UNION ALL SELECT -id FROM orders ORDER BY id";
      return new History(results, settings, direct.queryForList(data, Integer.class), jobs);
    }
  }

  private static DataSource wrap(DataSource pool, Wrapper wrapper) {
    return switch (wrapper) {
      case NONE -> pool;
      case LAZY -> new LazyConnectionDataSourceProxy(pool);
      case READ_WRITE_ROUTING -> {
        LazyConnectionDataSourceProxy router = new LazyConnectionDataSourceProxy(pool);
        router.setReadOnlyDataSource(new DriverManagerDataSource(postgres.url()));
        yield router;
      }
      case PROXY_OF_THE_MANAGER ->
          new LazyConnectionDataSourceProxy(new DelegatingDataSource(pool));
      case OPAQUE ->
          new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
              return opaque(super.getConnection());
            }
          };
    };
  }

  private static Connection opaque(Connection target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("close") && !target.getAutoCommit()) {
            target.commit();
          }
          return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "setReadOnly" -> null;
            case "unwrap" -> throw new SQLException("this is no wrapper");
            default -> AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
          };
        };
    return (Connection)
        Proxy.newProxyInstance(
            OutboxOracleTest.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
  }

  /**
   * Places random orders. Each inserts rows of its own, and reads none, so that the threads cause
   * no serialization failure for each other.
   */
  private static final class Customer {
    private final Shop shop;
    private final JdbcTemplate database;
    private final Set<String> settings;
    private final Random random;
    private int lastId;

    Customer(Shop shop, JdbcTemplate database, int number, Set<String> settings) {
      this.shop = shop;
      this.database = database;
      this.settings = settings;
      random = new Random(Long.getLong("seed", 1) * THREADS + number);
      lastId = number * 100_000;
    }

    List<String> order() {
      List<String> results = new ArrayList<>();
      for (int i = 0; i < ORDERS; i++) {
        try {
          results.add(orderOnce());
        } catch (RuntimeException e) {
          results.add(e.getClass().getSimpleName());
        }
      }
      return results;
    }

    private String orderOnce() {
      int fate = random.nextInt(6);
      shop.run(
          Propagation.REQUIRED,
          status -> {
            work();
            List<Consumer<Runnable>> callbacks = new ArrayList<>(OutboxContract.callbacks(shop));
            callbacks.add(inner -> shop.commit(Propagation.REQUIRES_NEW, inner));
            if (shop.entities != null) {
              callbacks.add(flush -> shop.persist(++lastId, flush, () -> {}));
              callbacks.add(postCommit -> shop.persist(++lastId, () -> {}, postCommit));
            }
            for (int count = random.nextInt(3); count > 0; count--) {
              callbacks.get(random.nextInt(callbacks.size())).accept(this::work);
            }
            if (fate == 0) {
              status.setRollbackOnly();
            } else if (fate == 1) {
              database.update("INSERT INTO entries VALUES (0)");
            }
          });
      return fate == 0 ? "rolled back" : "committed";
    }

    /** After the commit, it depends on the pool whether anybody commits these rows. */
    private void work() {
      database.update("INSERT INTO entries VALUES (?)", ++lastId);
      PutOptions options = PutOptions.defaults();
      shop.jobs.put("q", "job " + lastId, random.nextBoolean() ? options : options.withGroup("g"));
      database.update("INSERT INTO entries VALUES (?)", ++lastId);
      settings.add(database.queryForObject(SETTINGS, String.class));
    }
  }
}
