package io.miniredis.standalone;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.net.UnixDatagrams;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * The service manager that waits for this process (setting {@code supervised}): systemd, by the
 * protocol of sd_notify(3). A manager that cannot be told of the start would wait forever, so the
 * start fails.
 *
 * @param socket the value of NOTIFY_SOCKET; empty if there is no manager
 */
record Supervisor(String socket) {
  static final Supervisor NONE = new Supervisor("");

  /**
   * Finds the manager in the environment.
   *
   * @throws ConfigException if it is Upstart
   */
  static Supervisor of(Config config, Map<String, String> environment) {
    String mode = config.get(Settings.SUPERVISED);
    boolean isAuto = mode.equals("auto");
    if ((isAuto || mode.equals("upstart")) && environment.containsKey("UPSTART_JOB")) {
      throw new ConfigException(
          "supervised "
              + mode
              + ": Upstart is not supported: set 'supervised no', and remove 'expect stop' from"
              + " the job");
    }
    return isAuto || mode.equals("systemd")
        ? new Supervisor(environment.getOrDefault("NOTIFY_SOCKET", ""))
        : NONE;
  }

  /** The warning for a manager that the settings name, but that did not start this process. */
  Optional<String> warning(Config config) {
    String mode = config.get(Settings.SUPERVISED);
    if (mode.equals("upstart")) {
      return Optional.of("upstart supervision requested, but UPSTART_JOB not found!");
    }
    return mode.equals("systemd") && !isPresent()
        ? Optional.of("systemd supervision requested, but NOTIFY_SOCKET not found!")
        : Optional.empty();
  }

  boolean isPresent() {
    return !socket.isEmpty();
  }

  /** The value of {@code process_supervised} in INFO. */
  String name() {
    return isPresent() ? "systemd" : "no";
  }

  /**
   * Reports that the start begins.
   *
   * @throws ConfigException if the manager cannot be reached
   */
  void loading() {
    send("STATUS=Redis is loading...\n");
  }

  /**
   * Reports that the data is loaded and clients are served.
   *
   * @throws ConfigException if the manager cannot be reached
   */
  void ready() {
    send("STATUS=Ready to accept connections\n");
    send("READY=1\n");
  }

  /** Sets the line that {@code systemctl status} shows. */
  void status(String text) {
    trySend("STATUS=" + text + "\n");
  }

  /**
   * Reports the end. That cannot be taken back, so it must not precede the last save: the server
   * continues if that fails.
   */
  void stopping() {
    trySend("STOPPING=1\n");
  }

  private void trySend(String message) {
    try {
      send(message);
    } catch (ConfigException e) {
      LoggerFactory.getLogger(Supervisor.class).warn(e.getMessage());
    }
  }

  private void send(String message) {
    if (!isPresent()) {
      return;
    }
    try {
      UnixDatagrams.send(socket, message.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new ConfigException(
          "cannot notify systemd at NOTIFY_SOCKET=" + socket + ": " + e.getMessage());
    } catch (UnsupportedOperationException e) {
      throw new ConfigException(
          "cannot notify systemd without Netty's native library for Linux on x86-64 or ARM64 ("
              + e.getMessage()
              + "): use the archive with its own runtime, or set 'supervised no' and Type=exec");
    }
  }
}
