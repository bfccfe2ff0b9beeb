package io.miniredis.server.pubsub;

import io.miniredis.server.pubsub.Mailbox.Mail;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the mail that one command sends to other event loops, and hands it to each loop as a
 * whole. So a client gets all its messages of one command in one write.
 *
 * <p>While it is open, it takes what its thread puts into a {@link Mailbox}. It must be closed
 * before the command's shards are unlocked, to keep the order of the mail about a key. Used by one
 * thread.
 */
public final class Outbox {
  private static final ThreadLocal<@Nullable Outbox> OPEN = new ThreadLocal<>();
  private static final int MAX_BYTES = 256 * 1024; // beyond it, backpressure must see the mail

  private final @Nullable Mailbox own;
  private final List<Parcel> parcels = new ArrayList<>();
  private long bytes;

  /**
   * @param own the mailbox of this thread's loop, which cannot write in the middle of a command
   */
  public Outbox(@Nullable Mailbox own) {
    this.own = own;
  }

  public void open() {
    OPEN.set(this);
  }

  /** Sends the collected mail. Later mail is sent at once. */
  @SuppressWarnings("ThreadLocalSetNull") // remove() would allocate an entry for each command
  public void close() {
    OPEN.set(null);
    send();
  }

  /** Whether an open outbox of this thread has taken the mail. */
  static boolean takes(Mailbox to, Mail mail) {
    Outbox outbox = OPEN.get();
    if (outbox == null || outbox.own == to) {
      return false;
    }
    outbox.add(to, mail);
    return true;
  }

  private void add(Mailbox to, Mail mail) {
    Parcel parcel = parcelFor(to);
    parcel.contents.add(mail);
    parcel.bytes += mail.heapBytes();
    bytes += mail.heapBytes();
    if (bytes > MAX_BYTES) {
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
    try {
      for (int i = 0; i < parcels.size(); i++) {
        Parcel parcel = parcels.get(i);
        parcel.to.enqueue(parcel.contents.size() == 1 ? parcel.contents.get(0) : parcel);
      }
    } finally {
      parcels.clear();
      bytes = 0;
    }
  }

  private static final class Parcel implements Mail {
    final Mailbox to;
    final List<Mail> contents = new ArrayList<>(2);
    int bytes;

    Parcel(Mailbox to) {
      this.to = to;
    }

    @Override
    public void deliver() {
      contents.forEach(Mailbox::deliverOrLog);
    }

    @Override
    public int heapBytes() {
      return bytes;
    }
  }
}
