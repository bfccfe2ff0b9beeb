package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.ExpiringCollection;

/**
 * HPERSIST and SPERSIST: remove the expiry of fields or members. The reply is an array with a
 * number for each: -2 no such element, -1 no expiry, 1 removed.
 *
 * <p>Checked in this order: the key's type, the word FIELDS or MEMBERS, the number of elements.
 */
public final class ElementPersist {
  private ElementPersist() {}

  public static final CommandSpec HPERSIST =
      CommandSpec.hash("HPERSIST", -5, "key FIELDS numfields field [field ...]")
          .frees()
          .fast()
          .updates(1)
          .docs("7.4.0", "O(N) for N fields", "Removes the expiry of fields of a hash.");

  public static void hpersist(Call call) {
    persist(call, ExpiringElement.FIELD);
  }

  public static final CommandSpec SPERSIST =
      CommandSpec.set("SPERSIST", -5, "key MEMBERS nummembers member [member ...]")
          .frees()
          .fast()
          .updates(1)
          .docs("8.12.0", "O(N) for N members", "Removes the expiry of members of a set.");

  public static void spersist(Call call) {
    persist(call, ExpiringElement.MEMBER);
  }

  private static void persist(Call call, ExpiringElement element) {
    ExpiringCollection<?> elements = call.find(1, element.type);
    int first = ElementsArgument.parseRest(call, element);
    if (elements == null) {
      ElementsArgument.replyMissing(call, first, call.argc());
      return;
    }
    Subkeys subkeys = call.subkeys();
    boolean changed = false;
    call.reply().array(call.argc() - first);
    for (int i = first; i < call.argc(); i++) {
      int p = elements.find(call.arg(i), call.now());
      long expiry =
          p == ExpiringCollection.NONE ? ExpiringCollection.NO_ELEMENT : elements.expiry(p);
      if (expiry >= 0) {
        elements.expire(p, ExpiringCollection.NO_EXPIRY);
        changed = true;
        subkeys.add(call.arg(i));
      }
      call.reply().integer(expiry < 0 ? expiry : 1);
    }
    if (changed) {
      call.changed(1, element.persists, subkeys);
      if (element == ExpiringElement.FIELD) {
        StatePropagation.ofFieldExpiries(
            call, 1, first, call.argc(), 1, ExpiringCollection.NO_EXPIRY);
      }
    }
  }
}
