package io.miniredis.cluster.storage;

import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_META_FILE;
import static com.alipay.sofa.jraft.storage.snapshot.Snapshot.JRAFT_SNAPSHOT_PREFIX;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.io.FileReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.SnapshotFileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.miniredis.cluster.storage.ResumableCopier.Progress;
import io.miniredis.cluster.storage.ResumableCopier.Source;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.OwnerOnly;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores SOFAJRaft's snapshots, with checksums and with the directory fsyncs of {@link Disk}, which
 * also work on file systems that do not support them. A snapshot is a directory {@code
 * snapshot_INDEX}. Its meta file contains the checksum of every other file, which is also sent to a
 * member that copies the snapshot, and ends with a checksum of its own.
 *
 * <p>It extends the library's classes to reuse their meta file, and replaces the steps that copy,
 * publish and delete a snapshot.
 */
public final class RaftSnapshotStorage extends LocalSnapshotStorage {
  /**
   * The size of the chunks in which a follower downloads the leader's snapshot. Each chunk takes a
   * round trip, so distant members need large ones. The size is capped, because a chunk is on the
   * heap several times, and the server's memory accounting does not include it.
   */
  public static final int PIECE_BYTES =
      (int)
          Math.max(
              GroupLog.MAX_ENTRY_BYTES, Math.min(2 << 20, Runtime.getRuntime().maxMemory() / 512));

  /** The name of the file in a snapshot's directory that holds the state machine's data. */
  public static final String DATA_FILE = "state";

  private static final Logger LOG = LoggerFactory.getLogger(RaftSnapshotStorage.class);

  private final WatchedDisk disk;
  private final Path directory;
  private final Path temporary;
  private final Consumer<IOException> failed;
  private final RaftOptions options = new RaftOptions();
  private final List<Long> beingRead = new ArrayList<>(); // the snapshot index of each open reader
  // The snapshots that followers may copy, by the reader ID that their requests name.
  private final Map<Long, SnapshotFileReader> offered = new ConcurrentHashMap<>();
  // The log index of the newest snapshot; 0 if there is none.
  private long newest;
  private boolean broken;
  private volatile boolean writing;
  private volatile @Nullable Endpoint address;
  // The progress of an unfinished download of the leader's snapshot; null if there is none.
  private volatile @Nullable Progress incompleteCopy;
  private volatile long nextCopyNanos = System.nanoTime();

  /**
   * Creates the storage for a member's Raft snapshots; {@code failed} receives every error that is
   * fatal for the member.
   */
  public RaftSnapshotStorage(WatchedDisk disk, Path directory, Consumer<IOException> failed) {
    super(directory.toString(), "", new RaftOptions());
    this.disk = disk;
    this.directory = directory;
    this.failed = failed;
    temporary = directory.resolve("temp");
    // Our snapshot writer syncs the meta file itself, after it has appended the checksum.
    options.setSyncMeta(false);
  }

  public Path directory() {
    return directory;
  }

  /**
   * Verifies the checksums of the newest snapshot on disk, and only then deletes older and
   * unfinished snapshots.
   */
  @Override
  public synchronized boolean init(@Nullable Void none) {
    try {
      disk.makeDirectory(directory);
      List<Long> indexes = indexes();
      if (!indexes.isEmpty()) {
        newest = indexes.get(indexes.size() - 1);
        verify(path(newest));
        // A process that was killed may have renamed this snapshot without syncing the directory.
        disk.forceDirectory(directory);
      }
      indexes.forEach(this::deleteIfUnused);
      delete(temporary);
      return true;
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  /** Returns the log indexes of the snapshots on disk, oldest first. */
  List<Long> indexes() throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.matches(JRAFT_SNAPSHOT_PREFIX + "[1-9]\\d{0,17}"))
        .map(name -> Long.valueOf(name.substring(JRAFT_SNAPSHOT_PREFIX.length())))
        .sorted()
        .toList();
  }

  /** Returns the total size of the finished snapshots on disk, in bytes. */
  long completeBytes() throws IOException {
    long bytes = 0;
    for (long index : indexes()) {
      bytes += bytesOf(path(index));
    }
    return bytes;
  }

  /**
   * Returns the bytes on disk of the unfinished snapshot that is being saved locally or downloaded
   * from the leader.
   */
  long incompleteBytes() throws IOException {
    return bytesOf(temporary);
  }

  private long bytesOf(Path snapshot) throws IOException {
    return disk.list(snapshot).stream()
        .mapToLong(name -> snapshot.resolve(name).toFile().length())
        .sum();
  }

  /** Verifies the checksums of all files of a snapshot. The message of a failure names the file. */
  public void verify(Path snapshot) throws IOException {
    Path metaFile = existing(snapshot.resolve(JRAFT_SNAPSHOT_META_FILE));
    LocalSnapshotMetaTable meta = new LocalSnapshotMetaTable(options);
    if (Checksums.verify(Checksums.read(metaFile)) == null
        || !meta.loadFromFile(metaFile.toString())) {
      throw Checksums.damaged(metaFile, Checksums.RESYNCHRONIZE);
    }
    for (String name : meta.listFiles()) {
      Path file = existing(snapshot.resolve(name));
      if (!Checksums.of(file).equals(meta.getFileMeta(name).getChecksum())) {
        throw Checksums.damaged(file, Checksums.RESYNCHRONIZE);
      }
    }
  }

  private Path existing(Path file) throws IOException {
    if (!disk.exists(file)) {
      throw new IOException(file + " is missing. " + Checksums.RESYNCHRONIZE);
    }
    return file;
  }

  @Override
  public void setServerAddr(Endpoint own) {
    address = own;
  }

  @Override
  public synchronized long getLastSnapshotIndex() {
    return newest;
  }

  /** Whether a snapshot newer than the one at {@code index} exists or is being written. */
  public boolean isSuperseded(long index) {
    return writing || index < getLastSnapshotIndex();
  }

  @Override
  public @Nullable SnapshotWriter create(boolean fromEmpty) {
    try {
      clearTemporary();
      writing = true;
      return new Writer();
    } catch (IOException e) {
      fail(e);
      return null;
    }
  }

  /**
   * Opens the newest snapshot. Returns null if there is none, and also after a fatal storage error,
   * because SOFAJRaft would mistake the old snapshot for the one that it has just downloaded from
   * the leader.
   */
  @Override
  public synchronized @Nullable SnapshotReader open() {
    if (newest == 0 || broken) {
      return null;
    }
    Reader reader = new Reader(newest);
    if (!reader.init(null)) {
      fail(new IOException(path(newest) + " cannot be read. " + Checksums.RESYNCHRONIZE));
      return null;
    }
    beingRead.add(newest);
    return reader;
  }

  @Override
  public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copying) {
    if (System.nanoTime() - nextCopyNanos < 0) {
      // Back off after a failed snapshot download. The leader will offer its snapshot again.
      return null;
    }
    SnapshotCopier copier = new ResumableCopier(this, disk, uri, copying);
    copier.start();
    return copier;
  }

  void delayNextCopy(long nanos) {
    nextCopyNanos = System.nanoTime() + nanos;
  }

  /**
   * Returns the progress of an interrupted download of the leader's snapshot {@code source}, so
   * that it can resume. If there is none, deletes any partial download of another snapshot, and
   * returns a progress of zero bytes.
   */
  Progress startOrResumeCopy(Source source) throws IOException {
    Progress progress = incompleteCopy;
    if (progress == null || !progress.source.equals(source)) {
      clearTemporary();
      progress = new Progress(source, temporary.resolve(DATA_FILE));
      incompleteCopy = progress;
    }
    return progress;
  }

  /**
   * Deletes a partial download of the leader's snapshot after a write error, to free its disk
   * space.
   */
  void discardCopy() {
    try {
      clearTemporary();
    } catch (IOException e) {
      fail(e);
    }
  }

  /**
   * Verifies the checksum of the fully downloaded snapshot of the leader, makes it this member's
   * newest snapshot, and opens it. Returns null after a fatal error.
   */
  @Nullable SnapshotReader publishCopy(Source source) {
    incompleteCopy = null;
    try (Writer writer = new Writer()) {
      if (!Checksums.of(temporary.resolve(DATA_FILE)).equals(source.checksum())) {
        throw new IOException(
            "The snapshot that the leader has sent is damaged. Restart the leader, which then"
                + " checks its files, and start this node again");
      }
      writer.saveMeta(source.meta());
      writer.addFile(DATA_FILE, metaWith(source.checksum()));
    } catch (IOException e) {
      fail(e);
    }
    return open();
  }

  private static LocalFileMeta metaWith(String checksum) {
    return LocalFileMeta.newBuilder().setChecksum(checksum).build();
  }

  private void clearTemporary() throws IOException {
    incompleteCopy = null;
    delete(temporary);
    // The temporary directory need not be fsynced yet. That happens when the snapshot in it is
    // complete and it gets its final name.
    disk.createDirectory(temporary);
  }

  /**
   * Reads the chunk of a snapshot file that a follower has requested. SOFAJRaft's FileService could
   * do that, but it looks up the machine's name when it is first used, and so would block the
   * leader while DNS is down.
   */
  public GetFileResponse read(GetFileRequest request) throws IOException {
    SnapshotFileReader files = offered.get(request.getReaderId());
    if (files == null || request.getOffset() < 0 || request.getCount() <= 0) {
      throw new IOException("no such piece of a snapshot is on offer");
    }
    int count = (int) Math.min(request.getCount(), PIECE_BYTES);
    ByteBufferCollector piece = ByteBufferCollector.allocate(count);
    try {
      int size = files.readFile(piece, request.getFilename(), request.getOffset(), count);
      return GetFileResponse.newBuilder()
          .setData(ByteString.copyFrom(piece.getBuffer().flip()))
          .setReadSize(size)
          .setEof(size == FileReader.EOF)
          .build();
    } catch (RetryAgainException e) {
      throw new IOException(e);
    }
  }

  private final class Reader extends LocalSnapshotReader {
    private final long index;
    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final AtomicBoolean closed = new AtomicBoolean();

    Reader(long index) {
      super(RaftSnapshotStorage.this, null, address, options, path(index).toString());
      this.index = index;
    }

    @Override
    public @Nullable SnapshotMeta load() {
      SnapshotMeta stored = super.load();
      return stored == null ? null : StoredPeers.read(stored);
    }

    @Override
    public @Nullable String generateURIForCopy() {
      SnapshotFileReader files = new SnapshotFileReader(getPath(), null);
      files.setMetaTable(new LocalSnapshotMetaTable(options));
      try {
        files.getMetaTable().loadFromFile(path(index).resolve(JRAFT_SNAPSHOT_META_FILE).toString());
      } catch (IOException e) {
        fail(e);
        return null;
      }
      offered.put(id, files);
      return REMOTE_SNAPSHOT_URI_SCHEME + address + "/" + id;
    }

    @Override
    public void close() throws IOException {
      if (closed.getAndSet(true)) {
        return;
      }
      offered.remove(id);
      // The superclass deletes no snapshot here, because SOFAJRaft's reference count is not used.
      super.close();
      synchronized (RaftSnapshotStorage.this) {
        beingRead.remove(Long.valueOf(index));
      }
      deleteIfUnused(index);
    }
  }

  private final class Writer extends LocalSnapshotWriter {
    private boolean closed;

    Writer() {
      super(temporary.toString(), RaftSnapshotStorage.this, options);
    }

    /**
     * Lists a file in this snapshot's metadata, with its checksum. The caller must already have
     * written and fsynced the file.
     */
    @Override
    public boolean addFile(String name) {
      try {
        return addFile(name, metaWith(Checksums.of(temporary.resolve(name))));
      } catch (IOException e) {
        fail(e);
        return false;
      }
    }

    /**
     * Does nothing. SOFAJRaft would write the snapshot's metadata file here, but only a complete
     * snapshot is useful, so {@link #close} writes it.
     */
    @Override
    public boolean sync() {
      return true;
    }

    @Override
    public void close(boolean keepDataOnError) throws IOException {
      if (closed) {
        return;
      }
      closed = true;
      try {
        if (isOk() && !listFiles().isEmpty() && getSnapshotIndex() > getLastSnapshotIndex()) {
          disk.retryWhileFull("write", temporary, this::writeMeta);
          publish(getSnapshotIndex());
        } else {
          delete(temporary);
        }
      } catch (IOException e) {
        fail(e);
        throw e;
      } finally {
        writing = false;
      }
    }

    private void writeMeta() throws IOException {
      super.sync();
      Path file = temporary.resolve(JRAFT_SNAPSHOT_META_FILE);
      byte[] trailer = Checksums.trailer(Checksums.read(file)); // SOFAJRaft ignores this trailer
      try (FileOutputStream out = new FileOutputStream(file.toFile(), /* append= */ true)) {
        out.write(trailer);
        out.getChannel().force(true);
      }
      for (String name : disk.list(temporary)) { // SOFAJRaft creates its files with mode 0644
        OwnerOnly.restrict(temporary.resolve(name), "rw-------");
      }
      disk.forceDirectory(temporary);
    }
  }

  private void publish(long index) throws IOException {
    disk.retryWhileFull(
        "renaming",
        temporary,
        () -> Files.move(temporary, path(index), StandardCopyOption.ATOMIC_MOVE));
    disk.forceDirectory(directory);
    long previous;
    synchronized (this) {
      previous = newest;
      newest = index;
    }
    deleteIfUnused(previous);
  }

  private void deleteIfUnused(long index) {
    synchronized (this) {
      if (index == newest || beingRead.contains(index)) {
        return;
      }
    }
    try {
      delete(path(index));
    } catch (IOException e) {
      LOG.warn("Cannot delete the old snapshot {}: {}", path(index), FileErrors.describe(e));
    }
  }

  private void delete(Path snapshot) throws IOException {
    disk.requireOpen(snapshot);
    for (String name : disk.list(snapshot)) {
      Files.deleteIfExists(snapshot.resolve(name));
    }
    Files.deleteIfExists(snapshot);
  }

  Path path(long index) {
    return directory.resolve(JRAFT_SNAPSHOT_PREFIX + index);
  }

  private void fail(IOException e) {
    synchronized (this) {
      broken = true;
    }
    failed.accept(e);
  }
}
