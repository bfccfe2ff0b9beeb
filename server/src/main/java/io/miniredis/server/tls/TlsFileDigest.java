package io.miniredis.server.tls;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Detects changes of the certificate and key files by their contents, since a mounted secret may
 * keep its time.
 */
final class TlsFileDigest {
  private static final int MAX_BYTES = 16 << 20;
  private static final List<Setting<String>> PATHS =
      List.of(
          Settings.TLS_CERT_FILE,
          Settings.TLS_KEY_FILE,
          Settings.TLS_CLIENT_CERT_FILE,
          Settings.TLS_CLIENT_KEY_FILE,
          Settings.TLS_CA_CERT_FILE,
          Settings.TLS_CA_CERT_DIR);

  private TlsFileDigest() {}

  /** Reads the files that the settings name. */
  static long of(Config config) {
    CRC32C sum = new CRC32C();
    for (Setting<String> setting : PATHS) {
      File named = new File(config.path(setting));
      File[] entries = named.getPath().isEmpty() ? new File[0] : named.listFiles();
      Arrays.stream(entries == null ? new File[] {named} : entries)
          .filter(File::isFile)
          .sorted()
          .forEach(file -> add(sum, file));
    }
    return sum.getValue();
  }

  private static void add(CRC32C sum, File file) {
    try (InputStream in = new FileInputStream(file)) {
      sum.update(in.readNBytes(MAX_BYTES));
    } catch (IOException e) {
      sum.update(0); // the load reports it
    }
  }
}
