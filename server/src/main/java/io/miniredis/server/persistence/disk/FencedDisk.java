package io.miniredis.server.persistence.disk;

import io.miniredis.server.engine.clock.BackgroundTasks;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;

/**
 * A server's disk, which creates, renames and deletes nothing once that server has closed. A task
 * that outlasts the server so leaves alone a directory that is being deleted, or that another
 * server has taken over.
 */
public record FencedDisk(Disk disk, BackgroundTasks tasks) implements Disk {
  @Override
  public void requireOpen(Path file) throws IOException {
    if (tasks.isClosed()) {
      throw new IOException(file + ": the server has shut down");
    }
  }

  @Override
  public Disk ownerOnly() {
    return new FencedDisk(disk.ownerOnly(), tasks);
  }

  @Override
  public Appender append(Path file) throws IOException {
    requireOpen(file);
    return disk.append(file);
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    requireOpen(file);
    return disk.lock(file);
  }

  @Override
  public void createDirectory(Path directory) throws IOException {
    requireOpen(directory);
    disk.createDirectory(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    requireOpen(from);
    disk.rename(from, to);
  }

  @Override
  public void linkOrCopy(Path from, Path to) throws IOException {
    requireOpen(to);
    disk.linkOrCopy(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    requireOpen(file);
    disk.delete(file);
  }

  @Override
  public SeekableByteChannel read(Path file) throws IOException {
    return disk.read(file);
  }

  @Override
  public void writeAgain(Path file, long from, long to) throws IOException {
    requireOpen(file);
    disk.writeAgain(file, from, to);
  }

  @Override
  public boolean exists(Path file) {
    return disk.exists(file);
  }

  @Override
  public long usableBytes(Path directory) {
    return disk.usableBytes(directory);
  }

  @Override
  public boolean hasKnownSize(Path directory) {
    return disk.hasKnownSize(directory);
  }

  @Override
  public boolean shareVolume(Path one, Path other) throws IOException {
    return disk.shareVolume(one, other);
  }

  @Override
  public long completedOperations() {
    return disk.completedOperations();
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    disk.forceDirectory(directory);
  }
}
