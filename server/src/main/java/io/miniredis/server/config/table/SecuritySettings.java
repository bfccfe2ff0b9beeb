package io.miniredis.server.config.table;

import static io.miniredis.server.config.table.Setting.Trait.EFFECTIVE;
import static io.miniredis.server.config.table.Setting.Trait.IMMUTABLE;
import static io.miniredis.server.config.table.Setting.Trait.SECRET;

import io.miniredis.server.config.type.ProtectedActionPolicy;

/** Rows of {@link Settings}: authentication and permissions. */
public interface SecuritySettings {
  SettingTable SECURITY = new SettingTable("Security");

  /** Password of the default user; empty means no password. */
  Setting<String> REQUIREPASS = SECURITY.text("requirepass", "").with(SECRET, EFFECTIVE);

  /** File with users and their ACL rules. */
  Setting<String> ACLFILE = SECURITY.path("aclfile").with(IMMUTABLE, EFFECTIVE);

  /** Maximum entries of ACL LOG. */
  Setting<Long> ACLLOG_MAX_LEN = SECURITY.number("acllog-max-len", 128, 0).with(EFFECTIVE);

  /** Channel permissions of new users. */
  Setting<String> ACL_PUBSUB_DEFAULT =
      SECURITY
          .choice("acl-pubsub-default", "resetchannels", "allchannels", "resetchannels")
          .with(EFFECTIVE);

  /** Clients that may change dir, dbfilename and other protected settings at run time. */
  Setting<ProtectedActionPolicy> ENABLE_PROTECTED_CONFIGS =
      SECURITY
          .oneOf("enable-protected-configs", ProtectedActionPolicy.NO)
          .with(IMMUTABLE, EFFECTIVE);

  /** Clients that may use DEBUG. */
  Setting<ProtectedActionPolicy> ENABLE_DEBUG_COMMAND =
      SECURITY.oneOf("enable-debug-command", ProtectedActionPolicy.NO).with(IMMUTABLE, EFFECTIVE);

  /** Clients that may use MODULE. */
  Setting<ProtectedActionPolicy> ENABLE_MODULE_COMMAND =
      SECURITY.oneOf("enable-module-command", ProtectedActionPolicy.NO).with(IMMUTABLE, EFFECTIVE);
}
