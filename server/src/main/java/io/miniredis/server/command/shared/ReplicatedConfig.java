package io.miniredis.server.command.shared;

import io.miniredis.server.acl.User;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.Call;
import java.util.List;
import java.util.function.Function;

/**
 * The users and shared settings of a group, which change by its log. A command that calls these
 * methods may run again from its beginning, as with {@link Call#offload}.
 */
public interface ReplicatedConfig {
  /** Whether this node has the users of its group, and not only those of its own files. */
  boolean hasUsers();

  /** Whether this node has not caught up since its start, so that it may lack valid passwords. */
  boolean isLoadingUsers();

  /** ACL SETUSER. */
  void setUser(Call call, String name, List<String> rules);

  /** ACL DELUSER; returns how many of the users existed. */
  long deleteUsers(Call call, List<String> names);

  /**
   * ACL LOAD, for which {@code read} returns the users of this node's file. Its argument is whether
   * the node's own files set {@code requirepass}.
   */
  void loadUsers(Call call, Function<Boolean, List<User>> read);

  /** Replaces all users and shared settings, and blocks until that is committed. */
  void replace(List<User> users, Config settings);
}
