package io.weft.simulator.disk;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Maps absolute paths to files. As in a journaling file system, creations, renames and deletions
 * become durable in order, and independently of the files' contents.
 */
final class Namespace {
  private final SortedMap<Path, Inode> current = new TreeMap<>();
  private final SortedMap<Path, Inode> durable = new TreeMap<>();
  private final Deque<Consumer<SortedMap<Path, Inode>>> unsynced = new ArrayDeque<>();
  private long changes;

  Namespace(Path root) {
    create(root, true);
    commit(changes);
  }

  /** Returns a copy, with each directory before its entries. */
  SortedMap<Path, Inode> files() {
    return new TreeMap<>(current);
  }

  Inode get(Path path) {
    return Objects.requireNonNull(current.get(path));
  }

  /** Records a new file, unless the path exists. */
  Inode create(Path path, boolean directory) {
    if (!current.containsKey(path)) {
      Inode inode = new Inode(directory, changes + 1);
      change(files -> files.put(path, inode));
    }
    return get(path);
  }

  void delete(Path path) {
    change(files -> files.remove(path));
  }

  void move(Path from, Path to) {
    change(
        files -> {
          for (Path path : files.keySet().stream().filter(p -> p.startsWith(from)).toList()) {
            files.put(
                to.resolve(from.relativize(path)), Objects.requireNonNull(files.remove(path)));
          }
        });
  }

  /** Syncing a file commits its creation, but not a later rename. */
  void sync(Inode inode) {
    inode.sync();
    commit(inode.directory ? changes : inode.created);
  }

  /** Reverts to what reached the disk, and describes each loss. */
  List<String> crash(RandomGenerator random) {
    List<String> damage = new ArrayList<>();
    commit(changes - random.nextInt(unsynced.size() + 1));
    if (!unsynced.isEmpty()) {
      damage.add("lost the last " + unsynced.size() + " of the unsynced directory changes");
    }
    unsynced.clear();
    current.clear();
    current.putAll(durable);
    // The names of temporary files differ between runs, so they must not decide the order.
    current.entrySet().stream()
        .sorted(Comparator.comparingLong(file -> file.getValue().created))
        .forEachOrdered(
            file ->
                file.getValue()
                    .crash(random)
                    .ifPresent(loss -> damage.add(file.getKey() + " " + loss)));
    return damage;
  }

  private void change(Consumer<SortedMap<Path, Inode>> change) {
    change.accept(current);
    unsynced.addLast(change);
    changes++;
  }

  private void commit(long upTo) {
    while (changes - unsynced.size() < upTo) {
      unsynced.removeFirst().accept(durable);
    }
  }
}
