package io.miniredis.testkit;

import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Files in memory, behind a write cache that a power failure loses in part. This is the one model
 * of what survives a crash; the tests' implementations of the server's {@code Disk} delegate to it.
 *
 * <p>A file's content is durable after its fsync, and its name after the fsync of its directory. So
 * is the name of a new directory, which takes all its files along if it is lost. {@link WriteBack}
 * says which later changes may survive. It is safe for several threads.
 */
public final class SimulatedDisk {
  /** The order in which the cache reaches the disk without an fsync. */
  public enum WriteBack {
    /**
     * A prefix of each file's appended bytes survives, and a prefix of the changes of names, as in
     * a journal. The fsync of one directory commits that whole journal. Truncation is immediate.
     */
    IN_ORDER,

    /**
     * Any subset of the sectors and of the directory entries survives. A lost sector has its old
     * content, or zeros.
     */
    ANY_ORDER
  }

  private static final int SECTOR_BYTES = 32;

  private final WriteBack writeBack;
  private final Map<Path, Inode> names = new TreeMap<>();
  private final Map<Path, Inode> syncedNames = new TreeMap<>();
  private final List<Consumer<Map<Path, Inode>>> journal = new ArrayList<>();
  private final Set<Path> directories = new TreeSet<>();
  private final Set<Path> unsyncedDirectories = new TreeSet<>();

  /** An empty disk. */
  public SimulatedDisk(WriteBack writeBack) {
    this.writeBack = writeBack;
  }

  /** A file's content, which stays open when the file is renamed or deleted. */
  public final class Inode {
    private final BitSet dropped = new BitSet(); // bytes in the cache that no fsync writes
    private byte[] cached; // the arrays are replaced, never changed
    private byte[] synced;
    private int unchanged; // leading bytes that were not touched since the last fsync
    private int zeros; // at the end, which the next appends overwrite

    private Inode(byte[] content) {
      cached = content;
      synced = content;
      unchanged = content.length;
    }

    /** Appends the next bytes of a buffer. */
    public void append(ByteBuffer bytes, int count) {
      synchronized (SimulatedDisk.this) {
        int at = cached.length - zeros;
        zeros = Math.max(0, zeros - count);
        cached = Arrays.copyOf(cached, at + count + zeros);
        bytes.get(cached, at, count);
        dropped.clear(at, at + count);
        unchanged = Math.min(unchanged, at);
      }
    }

    /** Adds zeros up to a size. Appends overwrite them, until the file is opened again. */
    public void extendWithZeros(long size) {
      synchronized (SimulatedDisk.this) {
        zeros += (int) size - cached.length;
        cached = Arrays.copyOf(cached, (int) size);
      }
    }

    public void truncate(long length) {
      synchronized (SimulatedDisk.this) {
        cached = Arrays.copyOf(cached, (int) Math.min(length, cached.length));
        unchanged = Math.min(unchanged, cached.length);
        dropped.clear(cached.length, Math.max(cached.length, dropped.length()));
        zeros = 0;
      }
    }

    public void fsync() {
      synchronized (SimulatedDisk.this) {
        synced = writable();
        unchanged = cached.length;
      }
    }

    /**
     * Drops the unsynced bytes, as Linux does when an fsync fails. Reads still see them, but they
     * never reach the disk unless they are written again.
     */
    public void failFsync() {
      synchronized (SimulatedDisk.this) {
        for (int at = 0; at < cached.length; at++) {
          dropped.set(at, cached[at] != onDisk(at));
        }
      }
    }

    private byte onDisk(int at) {
      return at < synced.length ? synced[at] : 0;
    }

    /** The content that the disk has once the cache is written back. */
    private byte[] writable() {
      if (dropped.isEmpty()) {
        return cached;
      }
      byte[] bytes = cached.clone();
      dropped.stream().forEach(at -> bytes[at] = onDisk(at));
      return bytes;
    }

    public long size() {
      synchronized (SimulatedDisk.this) {
        return cached.length;
      }
    }

    private byte[] survivingPrefix(Random random) {
      int more = cached.length - unchanged;
      byte[] prefix =
          Arrays.copyOf(writable(), unchanged + (more == 0 ? 0 : random.nextInt(more + 1)));
      return zeros == 0 ? prefix : Arrays.copyOf(prefix, Math.max(prefix.length, synced.length));
    }

    private byte[] survivingSectors(Random random) {
      int shortest = Math.min(synced.length, cached.length);
      int length = random.nextInt(shortest, Math.max(synced.length, cached.length) + 1);
      byte[] bytes = Arrays.copyOf(synced, length);
      byte[] written = writable();
      int end = Math.min(length, cached.length);
      for (int at = 0; at < end; at += SECTOR_BYTES) {
        if (random.nextInt(4) > 0) {
          System.arraycopy(written, at, bytes, at, Math.min(SECTOR_BYTES, end - at));
        }
      }
      return bytes;
    }
  }

  /** Opens a file, and creates it if necessary. */
  public synchronized Inode open(Path file) {
    Inode existing = names.get(file);
    if (existing != null) {
      existing.zeros = 0;
      return existing;
    }
    Inode created = new Inode(new byte[0]);
    change(entries -> entries.put(file, created));
    return created;
  }

  /** Creates a directory if necessary. Directories that nobody creates are durable. */
  public synchronized void createDirectory(Path directory) {
    if (directories.add(directory) && files().stream().noneMatch(f -> f.startsWith(directory))) {
      unsyncedDirectories.add(directory);
    }
  }

  /** Adds a file whose name and content are durable already. */
  public synchronized void add(Path file, byte[] content) {
    Inode inode = new Inode(content.clone());
    names.put(file, inode);
    syncedNames.put(file, inode);
  }

  public synchronized byte[] read(Path file) throws NoSuchFileException {
    Inode inode = names.get(file);
    if (inode == null) {
      throw new NoSuchFileException(file.toString());
    }
    return inode.cached.clone();
  }

  /** Writes bytes of a file again in place, so that its next fsync covers them. */
  public synchronized void writeAgain(Path file, long from, long to) {
    Inode inode = names.get(file);
    if (inode != null) {
      inode.dropped.clear((int) from, (int) to);
    }
  }

  public synchronized boolean exists(Path file) {
    return names.containsKey(file);
  }

  /** The files of all directories, sorted. */
  public synchronized List<Path> files() {
    return List.copyOf(names.keySet());
  }

  /** Renames a file, if it exists, and replaces the target. */
  public synchronized void rename(Path from, Path to) {
    change(entries -> {
      Inode inode = entries.remove(from);
      if (inode != null) {
        entries.put(to, inode);
      }
    });
  }

  /** Deletes a file, if it exists. */
  public synchronized void delete(Path file) {
    change(entries -> entries.remove(file));
  }

  public synchronized void fsyncDirectory(Path directory) {
    for (Path file : allNames()) {
      if (writeBack == WriteBack.IN_ORDER || directory.equals(file.getParent())) {
        writeEntry(file, syncedNames);
      }
    }
    unsyncedDirectories.removeIf(child -> directory.equals(child.getParent()));
    journal.clear();
  }

  /** Returns one possible state after a power failure now. This disk does not change. */
  public synchronized SimulatedDisk afterPowerFailure(Random random) {
    boolean inOrder = writeBack == WriteBack.IN_ORDER;
    Map<Path, Inode> entries = new TreeMap<>(syncedNames);
    if (inOrder) {
      journal.subList(0, random.nextInt(journal.size() + 1)).forEach(step -> step.accept(entries));
    } else {
      for (Path file : allNames()) {
        if (random.nextBoolean()) {
          writeEntry(file, entries);
        }
      }
      for (Path directory : unsyncedDirectories) {
        if (random.nextBoolean()) {
          entries.keySet().removeIf(file -> file.startsWith(directory));
        }
      }
    }
    SimulatedDisk image = new SimulatedDisk(writeBack);
    entries.forEach((file, inode) ->
        image.add(file, inOrder ? inode.survivingPrefix(random) : inode.survivingSectors(random)));
    return image;
  }

  private void change(Consumer<Map<Path, Inode>> step) {
    step.accept(names);
    journal.add(step);
  }

  private Set<Path> allNames() {
    Set<Path> all = new TreeSet<>(names.keySet());
    all.addAll(syncedNames.keySet());
    return all;
  }

  /** Makes the entry of a name, or its absence, the same as in the cache. */
  private void writeEntry(Path file, Map<Path, Inode> entries) {
    Inode inode = names.get(file);
    if (inode == null) {
      entries.remove(file);
    } else {
      entries.put(file, inode);
    }
  }
}
