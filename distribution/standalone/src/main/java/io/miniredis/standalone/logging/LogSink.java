package io.miniredis.standalone.logging;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The output of log lines. */
interface LogSink {
  /** Writes all bytes, or throws. */
  void write(byte[] bytes) throws IOException;

  /** The standard output. */
  record Stream(OutputStream out) implements LogSink {
    @Override
    public void write(byte[] bytes) throws IOException {
      out.write(bytes);
      out.flush();
    }
  }

  /**
   * A file, opened for every write as Redis does, so that log rotation needs no notification: after
   * a rename, the next line creates a new file.
   */
  record File(Path path) implements LogSink {
    /**
     * Returns the sink for a file.
     *
     * @throws ConfigException if the file cannot be written
     */
    static File open(String name) {
      try {
        File file = new File(Path.of(name));
        file.write(new byte[0]);
        return file;
      } catch (InvalidPathException e) {
        throw new ConfigException("can't open the log file '" + name + "': invalid path");
      } catch (NoSuchFileException e) {
        throw new ConfigException(
            "can't open the log file " + name + ": its directory does not exist; create it first");
      } catch (IOException e) {
        throw new ConfigException("can't open the log file " + name + ": " + FileErrors.reason(e));
      }
    }

    @Override
    public void write(byte[] bytes) throws IOException {
      try (FileChannel file =
          FileChannel.open(
              path,
              StandardOpenOption.WRITE,
              StandardOpenOption.CREATE,
              StandardOpenOption.APPEND)) {
        long whole = file.size();
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        try {
          while (rest.hasRemaining()) {
            file.write(rest);
          }
        } catch (IOException e) {
          file.truncate(whole); // removes an incomplete line
          throw e;
        }
      }
    }
  }
}
