package io.miniredis.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A PostgreSQL, MariaDB or MySQL process on the loopback address, with an empty database in a
 * temporary directory. It does not wait for the disk, so its commits survive a crash of the process
 * only.
 */
public final class DatabaseServer implements AutoCloseable {
  /** PostgreSQL refuses to run as root, as tests do in CI. */
  private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

  private static final List<String> UNPRIVILEGED =
      IS_ROOT ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups") : List.of();

  private final Path directory;
  private final Launcher launcher;
  private final String readyText;
  private final String crashSignal;
  private final String url;
  private ChildProcess process;

  private DatabaseServer(
      Path directory, Launcher launcher, String readyText, String crashSignal, String url) {
    this.directory = directory;
    this.launcher = launcher.directory(directory);
    this.readyText = readyText;
    this.crashSignal = crashSignal;
    this.url = url;
    process = launcher.start().awaitOutput(readyText);
  }

  /** Starts the PostgreSQL on the PATH, or else Debian's newest. */
  public static DatabaseServer postgres() {
    Optional<Path> found = Programs.find("initdb").or(DatabaseServer::debiansInitdb);
    TestRequirements.that(found.isPresent(), "no initdb on the PATH: install PostgreSQL");
    Path initdb = found.orElseThrow();
    Path directory = newDirectory();
    Launcher.of(UNPRIVILEGED, initdb, "--no-sync", "--no-locale", "--encoding=UTF8")
        .arguments("--auth=trust", "--username=test", "--pgdata=data")
        .directory(directory)
        .run();
    int port = FreePorts.next();
    return new DatabaseServer(
        directory,
        Launcher.of(UNPRIVILEGED, initdb.resolveSibling("postgres"), "-D", "data", "-p", port)
            .arguments("--listen_addresses=127.0.0.1", "--unix_socket_directories=", "--fsync=off"),
        "ready to accept connections",
        "QUIT", // exits without a checkpoint, but frees its shared memory
        "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test");
  }

  /** Starts the MariaDB on the PATH, or else Debian's. */
  public static DatabaseServer mariadb() {
    Path server = Programs.find("mariadbd").orElse(Path.of("/usr/sbin/mariadbd"));
    TestRequirements.that(Files.exists(server), "no mariadbd on the PATH: install MariaDB");
    Path directory = newDirectory();
    int port = FreePorts.next();
    // Without grant tables, the server starts in an empty directory.
    DatabaseServer started =
        new DatabaseServer(
            directory,
            Launcher.of(UNPRIVILEGED, server, "--no-defaults", "--datadir=" + directory)
                .arguments("--skip-grant-tables", "--bind-address=127.0.0.1", "--port=" + port)
                .arguments("--socket=socket", "--innodb-log-file-size=16M")
                .arguments("--innodb-flush-log-at-trx-commit=2", "--character-set-server=utf8mb4"),
            "ready for connections",
            "KILL",
            "jdbc:mariadb://127.0.0.1:" + port + "/test?user=test&createDatabaseIfNotExist=true");
    // Its new files are complete only after a shutdown.
    started.process.terminate().awaitExit(0);
    started.process.close();
    started.restart();
    return started;
  }

  /** Starts the MySQL on the PATH. */
  public static DatabaseServer mysql() {
    Path server = Programs.require("mysqld");
    Path directory = newDirectory();
    Launcher launcher =
        Launcher.of(
            UNPRIVILEGED, server, "--no-defaults", "--datadir=" + directory.resolve("data"));
    Launcher.of(launcher.command(), "--initialize-insecure").directory(directory).run();
    int port = FreePorts.next();
    return new DatabaseServer(
        directory,
        launcher
            .arguments("--bind-address=127.0.0.1", "--port=" + port, "--socket=socket")
            .arguments("--mysqlx=OFF", "--innodb-flush-log-at-trx-commit=2", "--sync-binlog=0"),
        "ready for connections",
        "KILL",
        "jdbc:mysql://127.0.0.1:" + port + "/test?user=root&createDatabaseIfNotExist=true");
  }

  /**
   * Starts a PgBouncer in front of this PostgreSQL, which gives each transaction any of its {@code
   * connections}.
   */
  public DatabaseServer pgbouncer(int connections) throws IOException {
    Path program = Programs.find("pgbouncer").orElse(Path.of("/usr/sbin/pgbouncer"));
    TestRequirements.that(Files.exists(program), "no pgbouncer on the PATH: install PgBouncer");
    Path home = newDirectory();
    int port = FreePorts.next();
    int target = URI.create(url.substring("jdbc:".length())).getPort();
    Files.write(
        home.resolve("pgbouncer.ini"),
        List.of(
            "[databases]",
            "postgres = host=127.0.0.1 user=test port=" + target,
            "[pgbouncer]",
            "listen_addr = 127.0.0.1",
            "listen_port = " + port,
            "unix_socket_dir =",
            "auth_type = any",
            "pool_mode = transaction",
            "default_pool_size = " + connections,
            "server_round_robin = 1",
            "server_login_retry = 1",
            "ignore_startup_parameters = extra_float_digits"));
    return new DatabaseServer(
        home,
        Launcher.of(UNPRIVILEGED, program, "pgbouncer.ini"),
        "process up",
        "KILL",
        "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test&prepareThreshold=0");
  }

  /** The JDBC URL, with the user. */
  public String url() {
    return url;
  }

  /** Ends the process as a crash would. */
  public void crash() {
    if (process.isAlive()) {
      process.signal(crashSignal);
      process.awaitExit();
    }
    process.close();
  }

  /** Starts the process again after a {@link #crash}, and waits until it has recovered. */
  public void restart() {
    process = launcher.start().awaitOutput(readyText);
  }

  @Override
  public void close() throws IOException {
    crash();
    Directories.delete(directory);
  }

  private static Optional<Path> debiansInitdb() {
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      return versions
          .map(version -> version.resolve("bin/initdb"))
          .filter(Files::exists)
          .max(Comparator.naturalOrder());
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  private static Path newDirectory() {
    try {
      Path directory = Files.createTempDirectory("database");
      if (IS_ROOT) {
        Files.setOwner(
            directory,
            directory
                .getFileSystem()
                .getUserPrincipalLookupService()
                .lookupPrincipalByName("nobody"));
      }
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
