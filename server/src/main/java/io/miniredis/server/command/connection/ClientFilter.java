package io.miniredis.server.command.connection;

import io.miniredis.server.acl.Users;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.ClientType;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/** The filter of CLIENT KILL: a client must pass all its conditions. */
final class ClientFilter {
  private static final CommandError BAD_ID =
      CommandError.of("ERR client-id should be greater than 0");
  private static final CommandError BAD_AGE =
      CommandError.of("ERR maxage is not an integer or out of range");
  private static final CommandError AGE_NOT_POSITIVE =
      CommandError.of("ERR maxage should be greater than 0");

  private long id;
  private long minSeconds;
  private @Nullable String address;
  private @Nullable String localAddress;
  private @Nullable String user;
  private @Nullable ClientType type;
  private boolean skipCaller = true;

  private final Users users;

  private ClientFilter(Users users) {
    this.users = users;
  }

  /** Matches any client from this address, the caller too. */
  static ClientFilter from(Slice address, Users users) {
    ClientFilter filter = new ClientFilter(users);
    filter.address = address.toString();
    filter.skipCaller = false;
    return filter;
  }

  /**
   * Parses pairs of filter and value from argument {@code first} on.
   *
   * @throws CommandError at the first that is unknown or has no valid value
   */
  static ClientFilter parse(Call call, int first, Users users) {
    ClientFilter filter = new ClientFilter(users);
    for (int i = first; i < call.argc(); i += 2) {
      if (i + 1 == call.argc()) {
        throw CommandError.SYNTAX;
      }
      filter.add(call, i);
    }
    return filter;
  }

  private void add(Call call, int i) {
    Slice name = call.arg(i);
    Slice value = call.arg(i + 1);
    if (name.is("ID")) {
      id = call.longArg(i + 1, 1, Long.MAX_VALUE, BAD_ID);
    } else if (name.is("MAXAGE")) {
      minSeconds = call.longArg(i + 1, BAD_AGE);
      if (minSeconds <= 0) {
        throw AGE_NOT_POSITIVE;
      }
    } else if (name.is("TYPE")) {
      type = ClientType.parse(value);
    } else if (name.is("ADDR")) {
      address = value.toString();
    } else if (name.is("LADDR")) {
      localAddress = value.toString();
    } else if (name.is("USER")) {
      if (users.find(value.toString()) == null) {
        throw CommandError.of("ERR No such user '" + value + "'");
      }
      user = value.toString();
    } else if (name.is("SKIPME") && (value.is("YES") || value.is("NO"))) {
      skipCaller = value.is("YES");
    } else {
      throw CommandError.SYNTAX;
    }
  }

  boolean matches(Session session, Call call) {
    return (id == 0 || id == session.id())
        && (type == null || type == session.type())
        && (user == null || user.equals(session.user().name()))
        && (minSeconds == 0 || (call.now() - session.createdMillis()) / 1000 >= minSeconds)
        && (!skipCaller || session != call.session())
        && (address == null || session.isFrom(address))
        && (localAddress == null || localAddress.equals(session.clientConnection().localAddress()));
  }
}
