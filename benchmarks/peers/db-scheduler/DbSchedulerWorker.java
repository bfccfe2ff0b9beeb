import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Times db-scheduler, for {@code benchmarks/run queue-durable}. All tasks are scheduled first; the
 * time runs from the start of the scheduler until the last one is deleted.
 *
 * <p>Arguments: a JDBC URL, and the polling strategy: {@code fetch}, which is the default one, or
 * {@code lock-and-fetch}. Each line of the input asks for a round: {@code JOBS CONCURRENCY
 * PAYLOAD_BYTES HANDLER_MILLIS}. Prints the jobs and the seconds.
 */
public class DbSchedulerWorker {
  private static boolean locksAndFetches;

  public static void main(String[] arguments) throws Exception {
    locksAndFetches = arguments[1].equals("lock-and-fetch");
    try (HikariDataSource database = new HikariDataSource()) {
      database.setJdbcUrl(arguments[0]);
      for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
        round(database, input.nextInt(), input.nextInt(), input.nextInt(), input.nextInt());
      }
    }
  }

  private static void round(HikariDataSource database, int jobs, int threads, int bytes, int millis)
      throws Exception {
    CountDownLatch handled = new CountDownLatch(jobs);
    OneTimeTask<byte[]> task =
        Tasks.oneTime("benchmark", byte[].class)
            .execute(
                (instance, context) -> {
                  LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
                  handled.countDown();
                });
    SchedulerBuilder builder = Scheduler.create(database, task).threads(threads);
    Scheduler scheduler = (locksAndFetches ? builder.pollUsingLockAndFetch(1.0, 4.0) : builder).build();
    List<TaskInstance<?>> instances = new ArrayList<>();
    for (int i = 0; i < jobs; i++) {
      instances.add(task.instance(Integer.toString(i), new byte[bytes]));
    }
    scheduler.scheduleBatch(instances, Instant.now());
    long start = System.nanoTime();
    scheduler.start();
    handled.await();
    while (hasTasks(database)) {
      Thread.onSpinWait();
    }
    long nanos = System.nanoTime() - start;
    scheduler.stop();
    System.out.println(jobs + " " + nanos / 1e9);
  }

  private static boolean hasTasks(HikariDataSource database) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT 1 FROM scheduled_tasks LIMIT 1")) {
      return rows.next();
    }
  }
}
