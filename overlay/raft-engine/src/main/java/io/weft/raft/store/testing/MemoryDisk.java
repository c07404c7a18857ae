package io.weft.raft.store.testing;

import io.weft.raft.store.Disk;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * An in-memory directory that injects power loss, a full disk, I/O errors and corruption. A power
 * loss keeps an arbitrary subset of unsynced sectors, and a prefix of the unsynced metadata
 * changes.
 */
public final class MemoryDisk implements Disk {
  private interface Change {
    void to(SortedMap<String, MemoryFile> names);
  }

  private final String place;
  private TreeMap<String, MemoryFile> names = new TreeMap<>();
  private TreeMap<String, MemoryFile> syncedNames = new TreeMap<>();
  private final List<Change> unsynced = new ArrayList<>();
  private boolean full;
  private int syncs;
  private int changesLeft = Integer.MAX_VALUE;

  /** An empty directory; the name is for messages. */
  public MemoryDisk(String place) {
    this.place = place;
  }

  /** Sets whether the disk is full, in which case no file can grow. */
  public void full(boolean on) {
    full = on;
  }

  /** Fails all changes after this many more. */
  public void stopAfter(int changes) {
    changesLeft = changes;
  }

  /** Simulates a power loss that keeps a random part of the unsynced changes. */
  public void losePower(RandomGenerator random) {
    names = new TreeMap<>(syncedNames);
    int lasting = random.nextInt(unsynced.size() + 1);
    unsynced.subList(0, lasting).forEach(change -> change.to(names));
    names.values().forEach(file -> file.losePower(random));
    syncedNames = new TreeMap<>(names);
    unsynced.clear();
    changesLeft = Integer.MAX_VALUE;
  }

  /** Simulates a power loss that drops all unsynced changes. */
  public void loseUnsynced() {
    names = new TreeMap<>(syncedNames);
    names.values().forEach(MemoryFile::loseUnsynced);
    unsynced.clear();
    changesLeft = Integer.MAX_VALUE;
  }

  /** XORs a byte with the mask. */
  public void flip(String name, int at, int mask) throws IOException {
    find(name).flip(at, (byte) mask);
  }

  /** The number of file syncs. */
  public int syncs() {
    return syncs;
  }

  /** Returns a fully synced copy. */
  public MemoryDisk copy() {
    MemoryDisk copy = new MemoryDisk(place);
    names.forEach((name, file) -> copy.names.put(name, file.copy()));
    copy.syncedNames = new TreeMap<>(copy.names);
    return copy;
  }

  @Override
  public List<String> list() {
    return List.copyOf(names.keySet());
  }

  @Override
  public OpenFile open(String name) throws IOException {
    if (!names.containsKey(name)) {
      MemoryFile made = new MemoryFile();
      change(now -> now.put(name, made));
    }
    return new Handle(find(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    MemoryFile file = find(from);
    change(now -> {
      now.remove(from);
      now.put(to, file);
    });
  }

  @Override
  public void delete(String name) throws IOException {
    if (names.containsKey(name)) {
      change(now -> now.remove(name));
    }
  }

  @Override
  public void sync() throws IOException {
    count();
    syncedNames = new TreeMap<>(names);
    unsynced.clear();
  }

  @Override
  public String describe(String name) {
    return place + "/" + name;
  }

  private MemoryFile find(String name) throws IOException {
    MemoryFile file = names.get(name);
    if (file == null) {
      throw new FileNotFoundException(describe(name));
    }
    return file;
  }

  private void change(Change change) throws IOException {
    count();
    change.to(names);
    unsynced.add(change);
  }

  private void count() throws IOException {
    if (changesLeft <= 0) {
      throw new IOException("the disk does not answer any more");
    }
    changesLeft--;
  }

  private final class Handle implements OpenFile {
    private final MemoryFile file;

    Handle(MemoryFile file) {
      this.file = file;
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public void read(long at, ByteBuffer into) throws IOException {
      file.read(Math.toIntExact(at), into);
    }

    @Override
    public void write(long at, ByteBuffer from) throws IOException {
      count();
      if (full && at + from.remaining() > file.size()) {
        throw new IOException("No space left on device");
      }
      byte[] bytes = new byte[from.remaining()];
      from.get(bytes);
      file.write(Math.toIntExact(at), bytes);
    }

    @Override
    public void truncate(long size) throws IOException {
      count();
      file.truncate(Math.toIntExact(size));
    }

    @Override
    public void sync() throws IOException {
      count();
      syncs++;
      file.sync();
    }

    @Override
    public void close() {}
  }
}
