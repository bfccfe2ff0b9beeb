package io.miniredis.server.config;

import io.miniredis.server.settings.ConfigException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What {@code CONFIG REWRITE} needs to know about the users of a single server. */
public interface StoredUsers {
  /**
   * Returns the {@code user} lines for the configuration file; null if the users are in an ACL
   * file.
   *
   * @param included the directives of the included files, which the lines must override
   */
  @Nullable List<String> lines(List<ConfigDirective> included);

  /**
   * Whether a start would refuse {@code requirepass} beside the users: the default user is enabled
   * and refuses that password, or its line lets clients in without one.
   */
  boolean contradictRequirepass();

  /**
   * Checks that a start with these directives succeeds, and revives no deleted user and no revoked
   * password.
   *
   * @throws ConfigException with the place to change
   */
  void checkNextStart(List<ConfigDirective> directives);
}
