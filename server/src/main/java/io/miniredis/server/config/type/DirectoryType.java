package io.miniredis.server.config.type;

import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An existing directory. A relative path starts from the current value. */
public final class DirectoryType extends SettingType<Path> {
  @Override
  public Path parse(List<String> args, Path current) {
    Path path = current.resolve(SettingValidators.path(args.get(0))).toAbsolutePath().normalize();
    if (args.get(0).isEmpty() || Files.notExists(path)) {
      throw new ConfigException("No such file or directory");
    }
    if (Files.isRegularFile(path)) {
      throw new ConfigException("Not a directory");
    }
    try {
      path.getFileSystem().provider().checkAccess(path.resolve("."));
    } catch (IOException e) {
      throw new ConfigException(FileErrors.reason(e)); // its files could not be told from none
    }
    return path;
  }

  @Override
  public String print(Path value) {
    return value.toAbsolutePath().normalize().toString();
  }

  @Override
  public String printDefault(Path value) {
    return value.toString();
  }

  @Override
  public String describe() {
    return "a directory";
  }
}
