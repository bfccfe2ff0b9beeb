package io.miniredis.server.engine;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.KeyEntry;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.StoredObjects;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import org.jspecify.annotations.Nullable;

/**
 * The values of a command's declared keys: commands read and change them here, and announce their
 * changes.
 */
public abstract class CallValues extends CallKeys {
  /** The time of replayed commands: 0, so that nothing expires. */
  public static final long REPLAY_TIME = 0;

  private final Slice[] valueViews = {new Slice(), new Slice(), new Slice(), new Slice()};
  private int nextView;
  private final byte[] digits = new byte[20];

  boolean changed; // whether the command has changed data
  boolean effectsLogged; // whether effects were propagated in place of the command
  private int created; // argument whose key this call has created, while its value may be empty
  private int fresh; // argument whose key this call has created, until that is announced
  private int freshDatabase;
  private int packed; // argument whose key this call has set to a packed string
  private @Nullable KeyEntry lastEntry;
  private int lastEntryArg;
  private int lastEntryDatabase;

  CallValues(Engine engine, CommandDispatcher dispatcher) {
    super(engine, dispatcher);
  }

  /** Begins a command without declared keys. */
  final void beginValues(Session session, CommandSpec spec, long now) {
    beginKeys(session, spec, now);
    changed = false;
    effectsLogged = false;
    created = 0;
    fresh = 0;
    lastEntry = null;
    packed = 0;
  }

  /** Cleans up after a failed command: removes keys that were created but are still empty. */
  void fail() {
    if (created != 0) {
      dropIfEmpty(created);
    }
  }

  void end() {
    lastEntry = null;
    endKeys();
  }

  /**
   * Reserves heap memory before a large allocation.
   *
   * @throws CommandError {@link CommandError#OUT_OF_HEAP}
   */
  public final void reserve(long bytes) {
    dispatcher.memory().reserve(bytes);
  }

  @Override
  public void forget() {
    super.forget();
    for (Slice view : valueViews) {
      view.clear();
    }
  }

  /**
   * The time at which the command began, in milliseconds since the epoch. It is 0 during replay, so
   * that nothing expires.
   */
  public long now() {
    return now;
  }

  /**
   * As {@link #now}, but the real time during replay. For timestamps that are stored, not for
   * expiry.
   */
  public long time() {
    return now == REPLAY_TIME ? engine.clock().millis() : now;
  }

  /** The number of the selected database. */
  public int database() {
    return database;
  }

  /**
   * Parses an argument as a database number.
   *
   * @throws CommandError if it is not a 32-bit number, or {@link CommandError#DB_OUT_OF_RANGE}
   */
  public int databaseArg(int index) {
    int number = intArg(index);
    if (number < 0 || number >= engine.databases().count()) {
      throw CommandError.DB_OUT_OF_RANGE;
    }
    return number;
  }

  // ---- keys of any type

  /**
   * Whether the key exists. Does not touch it, but counts a hit or miss for commands that read
   * keys.
   */
  public boolean exists(int arg) {
    boolean found = has(arg);
    if (spec.countsLookups) {
      count(arg, found);
    }
    return found;
  }

  /** Whether the key exists. Does not touch it, and counts no hit or miss. */
  public boolean has(int arg) {
    return locate(arg) >= 0;
  }

  /** As {@link #exists}, but always counts, and a miss publishes no keyspace event. */
  public boolean inspect(int arg) {
    boolean found = has(arg);
    count(found);
    return found;
  }

  /** The type's name as in TYPE, or null if the key does not exist. Does not touch it. */
  public @Nullable String type(int arg) {
    return exists(arg) ? StoredObjects.type(keyspace(arg).table.at(locate(arg))) : null;
  }

  /** The value, or null if the key does not exist or holds a packed string. Does not touch it. */
  public @Nullable Value peek(int arg) {
    Object element = element(arg);
    return element == null ? null : StoredObjects.value(element);
  }

  /** The bytes of a packed string, or null for anything else. Does not touch it. */
  public @Nullable Slice peekString(int arg) {
    return element(arg) instanceof byte[] r ? PackedRecord.value(r, view()) : null;
  }

  /** The encoding as in OBJECT ENCODING, or null if the key does not exist. */
  public @Nullable String encoding(int arg) {
    Object element = element(arg);
    return element == null ? null : StoredObjects.encoding(element);
  }

  /** The heap memory of the key and its value in bytes, or -1 if the key does not exist. */
  public long heapBytes(int arg) {
    Object element = element(arg);
    return element == null ? -1 : StoredObjects.heapBytes(element);
  }

  /** Seconds since the key was last used, or -1 if it does not exist. */
  public long idleSeconds(int arg) {
    Object element = element(arg);
    return element == null
        ? -1
        : dispatcher.access().idleSeconds(PackedRecord.access(RecordTable.recordOf(element)));
  }

  /**
   * The LFU counter, 0 to 255, or -1 if the key does not exist. Only meaningful under an LFU
   * maxmemory-policy.
   */
  public int frequency(int arg) {
    Object element = element(arg);
    return element == null
        ? -1
        : dispatcher.access().frequency(PackedRecord.access(RecordTable.recordOf(element)));
  }

  /** Updates the LRU or LFU bits of the key; false if it does not exist. */
  public boolean touch(int arg) {
    Object element = element(arg);
    count(arg, element != null);
    if (element != null) {
      use(element);
    }
    return element != null;
  }

  /**
   * Sets the idle time or the LFU counter, depending on the maxmemory-policy (RESTORE). The key
   * must exist; a negative number means not given.
   */
  public void access(int arg, long idleSeconds, int frequency) {
    byte[] r = RecordTable.recordOf(keyspace(arg).table.at(locate(arg)));
    PackedRecord.access(r, dispatcher.access().bitsFor(idleSeconds, frequency));
  }

  /** Deletes the key. The caller announces the change. */
  public boolean delete(int arg) {
    long token = locate(arg);
    if (token < 0) {
      return false;
    }
    remove(arg, token);
    return true;
  }

  /**
   * Moves the value and expiry of a key to another key and replaces that one. The first key must
   * exist; the two must differ.
   */
  public void rename(int from, int to) {
    Object element = StoredObjects.rekey(take(from), key(to));
    adopt(to, element);
  }

  /** Moves a key with its expiry to another database. It must exist here and not there. */
  public void move(int arg, int toDatabase) {
    Object element = take(arg);
    int here = database;
    useDatabase(toDatabase);
    adopt(arg, element);
    useDatabase(here);
  }

  /**
   * Copies the value and expiry of a key to another key in any database and replaces that one. The
   * first key must exist; the two must differ.
   */
  public void copy(int from, int to, int toDatabase) {
    Object element = StoredObjects.copy(keyspace(from).table.at(locate(from)), key(to));
    PackedRecord.access(RecordTable.recordOf(element), dispatcher.access().fresh());
    int here = database;
    useDatabase(toDatabase);
    adopt(to, element);
    useDatabase(here);
  }

  private Object take(int arg) {
    lastEntry = null;
    long token = locate(arg);
    relocate();
    return keyspace(arg).remove(token);
  }

  private void adopt(int arg, Object element) {
    lastEntry = null;
    notifyNewKey(arg); // also for a replaced key: it counts as new
    keyspace(arg).adopt(locate(arg), element, hash(arg));
    relocate();
  }

  /**
   * The expiry in milliseconds since the epoch, or {@link PackedRecord#NO_EXPIRY} if there is none
   * or no key.
   */
  public long expiry(int arg) {
    long token = locate(arg);
    return token < 0
        ? PackedRecord.NO_EXPIRY
        : PackedRecord.expiry(RecordTable.recordOf(keyspace(arg).table.at(token)));
  }

  /**
   * Sets the expiry in milliseconds since the epoch, or {@link PackedRecord#NO_EXPIRY}. The key
   * must exist. For a time in the past the caller must delete the key instead.
   */
  public void expireAt(int arg, long millis) {
    keyspace(arg).expireAt(locate(arg), hash(arg), millis);
  }

  /** Whether the key, which must exist, is protected from eviction. */
  public boolean isProtected(int arg) {
    return keyspace(arg).isProtected(locate(arg));
  }

  /** Begins or ends the protection of a key, which must exist, from eviction. */
  public void protect(int arg, boolean on) {
    keyspace(arg).protect(locate(arg), on);
  }

  // ---- strings

  /**
   * The bytes of a string, or null if the key does not exist. Valid until the value changes or four
   * more views are taken.
   *
   * @throws CommandError {@link CommandError#WRONGTYPE}
   */
  public @Nullable Slice findString(int arg) {
    Object element = read(arg);
    if (element == null) {
      return null;
    }
    Slice text = text(element);
    if (text == null) {
      throw CommandError.WRONGTYPE;
    }
    return text;
  }

  /** As {@link #findString}, but also null for other types. */
  public @Nullable Slice findStringOrNull(int arg) {
    Object element = read(arg);
    return element == null ? null : text(element);
  }

  private @Nullable Slice text(Object element) {
    if (element instanceof byte[] r) {
      return PackedRecord.value(r, view());
    }
    return ((KeyEntry) element).value instanceof StringValue s ? s.view(view()) : null;
  }

  /** A reusable view for the command to wrap bytes with: one of four, in turn. */
  public Slice scratch() {
    return view();
  }

  /** Sets a string to a number and keeps the expiry. */
  public void setLong(int arg, long value) {
    int n = Numbers.write(value, digits, 0);
    setString(arg, digits, 0, n, expiry(arg), 0);
  }

  /** Sets a string and removes the expiry. Replaces any value. */
  public void setString(int arg, Slice value) {
    setString(arg, value.array(), value.offset(), value.length(), PackedRecord.NO_EXPIRY);
  }

  /**
   * Sets a string. Replaces any value.
   *
   * @param expiry milliseconds since the epoch, or {@link PackedRecord#NO_EXPIRY}
   */
  public void setString(int arg, byte[] value, int offset, int length, long expiry) {
    String before = typeToNotify(arg);
    setString(arg, value, offset, length, expiry, 0);
    notifyOverwritten(arg, before);
  }

  /** As {@link #setString}, but the encoding is never {@code int}. */
  public void setText(int arg, byte[] value, int offset, int length, long expiry) {
    setString(arg, value, offset, length, expiry, DatabaseShard.NOT_AN_INTEGER);
  }

  private void setString(int arg, byte[] value, int offset, int length, long expiry, int flags) {
    lastEntry = null;
    long before = locate(arg);
    if (before < 0) {
      made(arg);
    }
    long token =
        keyspace(arg)
            .putString(
                before, key(arg), hash(arg), value, offset, length, expiry, flags, accessBits(arg));
    locatedAt(arg, token);
    packed = arg;
  }

  /**
   * Returns a string that can grow in place, for a new length. Creates the key if needed.
   *
   * @throws CommandError {@link CommandError#WRONGTYPE}; {@link CommandError#OUT_OF_HEAP} if the
   *     heap has no room for this length
   */
  public StringValue findOrCreateGrowing(int arg, long length) {
    long token = locate(arg);
    Object element = token < 0 ? null : keyspace(arg).table.at(token);
    reserve(StoredObjects.growth(element, length));
    if (element instanceof byte[]) {
      keyspace(arg).unpack(token);
    }
    return findOrCreate(arg, StringValue.TYPE);
  }

  // ---- other values

  /**
   * The value of a key, or null if it does not exist.
   *
   * @throws CommandError {@link CommandError#WRONGTYPE}
   */
  public <T extends Value> @Nullable T find(int arg, ValueType<T> type) {
    Object element = read(arg);
    return element == null ? null : entry(arg, element, type);
  }

  /**
   * The value of a key, created empty if the key does not exist. If it is still empty when the
   * command fails or calls {@link #changed}, the key is removed.
   *
   * @throws CommandError {@link CommandError#WRONGTYPE}
   */
  public <T extends Value> T findOrCreate(int arg, ValueType<T> type) {
    long token = locate(arg);
    if (token >= 0) {
      Object element = keyspace(arg).table.at(token);
      touchRecord(element);
      return entry(arg, element, type);
    }
    T value = type.factory().apply(engine.limits());
    put(arg, value);
    created = arg;
    return value;
  }

  /** Stores a value and removes the expiry. Replaces any value. */
  public void put(int arg, Value value) {
    put(arg, value, PackedRecord.NO_EXPIRY);
  }

  /** Stores a value with an expiry, or none. Replaces any value. */
  public void put(int arg, Value value, long expiry) {
    String typeBefore = typeToNotify(arg);
    long before = locate(arg);
    if (before < 0) {
      made(arg);
    }
    remember(
        arg, keyspace(arg).putValue(before, key(arg), hash(arg), value, expiry, accessBits(arg)));
    relocate();
    notifyOverwritten(arg, typeBefore);
  }

  /**
   * The type of a value that is about to be replaced, for {@link #notifyOverwritten}. Null if the
   * key does not exist, or if nobody gets keyspace notifications.
   */
  public @Nullable String typeToNotify(int arg) {
    Object element = conditions.has(ServerConditions.NOTIFIED) ? element(arg) : null;
    return element == null ? null : StoredObjects.type(element);
  }

  /** Publishes that a value was replaced, and whether by one of another type. */
  public void notifyOverwritten(int arg, @Nullable String typeBefore) {
    if (typeBefore == null) {
      return;
    }
    KeyChanges changes = engine.keyChanges();
    changes.notifyKeyspaceEvent(
        buffer(), offset(arg), length(arg), database, KeyspaceEvent.OVERWRITTEN);
    if (!typeBefore.equals(typeToNotify(arg))) {
      changes.notifyKeyspaceEvent(
          buffer(), offset(arg), length(arg), database, KeyspaceEvent.TYPE_CHANGED);
    }
  }

  /**
   * Announces that this command changed a key. Propagation, notifications and memory accounting
   * depend on it. If the value is now empty, the key is deleted, which is announced too. All such
   * events of a command count as one change for save points.
   */
  public void changed(int arg, KeyspaceEvent event) {
    changed(arg, event, changed ? 0 : 1);
  }

  /** Announces a change that counts so many times for save points: once for each element or key. */
  public void changed(int arg, KeyspaceEvent event, long count) {
    announce(arg, event, count);
    if (arg != packed) { // a string is accounted for when it is set
      accountOrDrop(arg);
    }
  }

  /** Announces a change as {@link #changed(int, KeyspaceEvent)} does, and the changed fields. */
  public void changed(int arg, KeyspaceEvent event, Subkeys subkeys) {
    changed(arg, event, subkeys, changed ? 0 : 1);
  }

  /** Announces changed fields, which count so many times for save points. */
  public void changed(int arg, KeyspaceEvent event, Subkeys subkeys, long count) {
    announce(arg, event, count);
    if (subkeys != Subkeys.IGNORED) {
      engine.notifications().notifySubkeyEvent(arg(arg), database, event, subkeys);
    }
    accountOrDrop(arg);
  }

  /** Returns a collector for the fields that this command changes. */
  public Subkeys subkeys() {
    return engine.notifications().subkeys();
  }

  private void accountOrDrop(int arg) {
    KeyEntry entry = account(arg);
    if (entry != null && entry.value.isEmpty() && dropIfEmpty(arg)) {
      announce(arg, KeyspaceEvent.DEL, 0);
    }
  }

  /**
   * Accounts for the memory of a value whose representation changed but not its content, such as a
   * new index.
   */
  public void resized(int arg) {
    account(arg);
  }

  private @Nullable KeyEntry account(int arg) {
    KeyEntry entry = lastEntry;
    if (entry == null || lastEntryArg != arg || lastEntryDatabase != database) {
      long token = locate(arg);
      if (token < 0 || !(keyspace(arg).table.at(token) instanceof KeyEntry e)) {
        return null;
      }
      entry = e;
    }
    keyspace(arg).account(entry, hash(arg));
    return entry;
  }

  private void made(int arg) {
    fresh = arg;
    freshDatabase = database;
  }

  private void notifyNewKey(int arg) {
    engine
        .keyChanges()
        .notifyKeyspaceEvent(buffer(), offset(arg), length(arg), database, KeyspaceEvent.NEW);
  }

  private void announce(int arg, KeyspaceEvent event, long count) {
    changed = true;
    if (fresh == arg && fresh != 0 && freshDatabase == database) {
      fresh = 0;
      notifyNewKey(arg);
    }
    Shard shard = keyspace(arg).shard;
    shard.changes += count;
    if (shard.observed || conditions.has(ServerConditions.TRACKED | ServerConditions.NOTIFIED)) {
      engine
          .keyChanges()
          .notifyAll(buffer(), offset(arg), length(arg), hash(arg), database, event, session);
    }
  }

  private boolean dropIfEmpty(int arg) {
    long token = locate(arg);
    if (token >= 0
        && keyspace(arg).table.at(token) instanceof KeyEntry e
        && e.value.isEmpty()
        && !(e.value instanceof StringValue)) {
      remove(arg, token);
      return true;
    }
    return false;
  }

  private void remove(int arg, long token) {
    lastEntry = null;
    relocate();
    keyspace(arg).remove(token);
  }

  private <T extends Value> T entry(int arg, Object element, ValueType<T> type) {
    if (element instanceof KeyEntry e && type.valueClass() == e.value.getClass()) {
      remember(arg, e);
      return type.valueClass().cast(e.value);
    }
    throw CommandError.WRONGTYPE;
  }

  private void remember(int arg, KeyEntry entry) {
    packed = 0;
    lastEntry = entry;
    lastEntryArg = arg;
    lastEntryDatabase = database;
  }

  private Slice view() {
    nextView = (nextView + 1) & (valueViews.length - 1);
    return valueViews[nextView];
  }
}
