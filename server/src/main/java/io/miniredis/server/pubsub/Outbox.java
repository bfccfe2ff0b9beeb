package io.miniredis.server.pubsub;

import io.miniredis.server.pubsub.LoopSubscribers.PendingMessage;
import io.miniredis.server.pubsub.Mailbox.Mail;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hands mail to the event loops, in one order for all of them.
 *
 * <p>The mailboxes of a server share a lock, under which an outbox fills them all. So any two
 * messages have the same order in every mailbox, and an answer is sent only when its question is in
 * all of them. Nothing else happens under that lock, so it may be taken under any other.
 *
 * <p>While an outbox is open, it collects the mail of its thread, so a client gets all its messages
 * of one command in one write. It must be closed before the command's shards are unlocked, to keep
 * the order of the mail about a key. Used by one thread.
 *
 * <p>As in Redis, the invalidations for the client whose command is running follow all other
 * messages of that command, so they are set aside until it ends.
 */
public final class Outbox {
  private static final ThreadLocal<@Nullable Outbox> OPEN = new ThreadLocal<>();
  private static final int MAX_BYTES = 256 * 1024; // beyond it, backpressure must see the mail

  private final List<Parcel> parcels = new ArrayList<>();
  private final List<Deferred> deferred = new ArrayList<>();
  private long bytes;
  private long deferredBytes;
  private boolean isOpen;
  private @Nullable Subscriber runningClient;

  private record Deferred(Mailbox to, Mail mail) {}

  public void open() {
    OPEN.set(this);
    isOpen = true;
  }

  /** Opens it for a command of this client, until {@link #endCommand} or {@link #close}. */
  public void open(Subscriber client) {
    open();
    runningClient = client;
  }

  /** Adds the mail that has waited for the end of the command. */
  public void endCommand() {
    runningClient = null;
    addDeferred();
  }

  private void addDeferred() {
    for (int i = 0; i < deferred.size(); i++) {
      add(deferred.get(i).to, deferred.get(i).mail);
    }
    deferred.clear();
    deferredBytes = 0;
  }

  /** Sends the collected mail. Later mail is sent at once. */
  @SuppressWarnings("ThreadLocalSetNull") // remove() would allocate an entry for each command
  public void close() {
    OPEN.set(null);
    isOpen = false;
    endCommand();
    send();
  }

  /** Sends what the open outbox of this thread has collected so far, if there is one. */
  public static void flush() {
    Outbox outbox = OPEN.get();
    if (outbox != null) {
      outbox.send();
    }
  }

  /** Sends mail to one event loop. */
  static void post(Mailbox to, Mail mail) {
    Outbox outbox = current();
    outbox.add(to, mail);
    outbox.sendIfDue();
  }

  /** Sends mail on behalf of a client, after the other mail of its command if one is running. */
  static void postAfterCommand(Subscriber client, Mailbox to, Mail mail) {
    Outbox outbox = OPEN.get();
    if (outbox == null || outbox.runningClient != client) {
      post(to, mail);
      return;
    }
    outbox.deferred.add(new Deferred(to, mail));
    outbox.deferredBytes += mail.heapBytes();
    if (outbox.deferredBytes > MAX_BYTES) {
      outbox.addDeferred();
      outbox.sendIfDue();
    }
  }

  /** Sends the copies of one message together. */
  static void post(List<PendingMessage> copies) {
    Outbox outbox = current();
    for (int i = 0; i < copies.size(); i++) {
      outbox.add(copies.get(i).mailbox(), copies.get(i));
    }
    outbox.sendIfDue();
  }

  private static Outbox current() {
    Outbox open = OPEN.get();
    return open == null ? new Outbox() : open;
  }

  private void add(Mailbox to, Mail mail) {
    Parcel parcel = parcelFor(to);
    parcel.contents.add(mail);
    parcel.bytes += mail.heapBytes();
    bytes += mail.heapBytes();
  }

  private void sendIfDue() {
    if (!isOpen || bytes > MAX_BYTES) {
      send();
    }
  }

  private Parcel parcelFor(Mailbox to) {
    for (int i = 0; i < parcels.size(); i++) {
      if (parcels.get(i).to == to) {
        return parcels.get(i);
      }
    }
    Parcel parcel = new Parcel(to);
    parcels.add(parcel);
    return parcel;
  }

  private void send() {
    if (parcels.isEmpty()) {
      return;
    }
    try {
      for (int i = 0; i < parcels.size(); i++) {
        parcels.get(i).to.reserve(parcels.get(i).bytes);
      }
      synchronized (parcels.get(0).to.orderLock) {
        for (int i = 0; i < parcels.size(); i++) {
          Parcel parcel = parcels.get(i);
          parcel.to.enqueue(parcel.contents.size() == 1 ? parcel.contents.get(0) : parcel);
        }
      }
      for (int i = 0; i < parcels.size(); i++) {
        parcels.get(i).to.wakeUp();
      }
    } finally {
      parcels.clear();
      bytes = 0;
    }
  }

  private static final class Parcel implements Mail {
    final Mailbox to;
    final List<Mail> contents = new ArrayList<>(2);
    long bytes;

    Parcel(Mailbox to) {
      this.to = to;
    }

    @Override
    public void deliver() {
      contents.forEach(Mailbox::deliverOrLog);
    }

    @Override
    public long heapBytes() {
      return bytes;
    }
  }
}
