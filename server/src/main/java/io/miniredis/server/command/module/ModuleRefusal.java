package io.miniredis.server.command.module;

import io.miniredis.server.command.shared.ProtectedCommand;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** MODULE LOAD, LOADEX and UNLOAD: errors, for this server takes no modules. */
final class ModuleRefusal {
  private static final Logger LOG = LoggerFactory.getLogger(ModuleRefusal.class);
  private static final CommandError NOT_LOADED =
      CommandError.of("ERR Error loading the extension. Please check the server logs.");
  private static final CommandError NOT_THERE =
      CommandError.of("ERR Error unloading module: no such module with that name");

  private final Config config;

  ModuleRefusal(Config config) {
    this.config = config;
  }

  static final CommandSpec MODULE_LOAD =
      CommandSpec.server("MODULE LOAD", -3, "path [arg [arg ...]]")
          .flags(CommandFlag.ADMIN, CommandFlag.NO_ASYNC_LOADING, CommandFlag.NOSCRIPT)
          .docs("4.0.0", "O(1)", "Returns an error: modules are not supported.");

  void moduleLoad(Call call) {
    refuse(call, /* unloads= */ false);
  }

  static final CommandSpec MODULE_LOADEX =
      CommandSpec.server(
              "MODULE LOADEX",
              -3,
              "path [CONFIG name value [CONFIG name value ...]] [ARGS args [args ...]]")
          .flags(CommandFlag.ADMIN, CommandFlag.NO_ASYNC_LOADING, CommandFlag.NOSCRIPT)
          .docs("7.0.0", "O(1)", "Returns an error: modules are not supported.");

  void moduleLoadex(Call call) {
    refuse(call, /* unloads= */ false);
  }

  static final CommandSpec MODULE_UNLOAD =
      CommandSpec.server("MODULE UNLOAD", 3, "name")
          .flags(CommandFlag.ADMIN, CommandFlag.NO_ASYNC_LOADING, CommandFlag.NOSCRIPT)
          .docs("4.0.0", "O(1)", "Returns an error: no module is loaded.");

  void moduleUnload(Call call) {
    refuse(call, /* unloads= */ true);
  }

  private void refuse(Call call, boolean unloads) {
    ProtectedCommand.require(call, Settings.ENABLE_MODULE_COMMAND, config);
    if (unloads) {
      throw NOT_THERE;
    }
    LOG.warn("A module was not loaded: this server does not support loading modules");
    throw NOT_LOADED;
  }
}
