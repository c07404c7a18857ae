package io.weft.simulator.disk;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Maps absolute paths to files. Creations, renames and deletions are atomic, and become durable
 * independently of each other and of the files' contents. Two changes keep their order only if they
 * concern the same path, or a directory and something inside it.
 */
final class Namespace {
  /** {@code directories} are those whose sync makes the change durable. */
  private record Change(
      long number,
      List<Path> paths,
      List<Inode> directories,
      Consumer<SortedMap<Path, Inode>> effect) {}

  /** The paths of some changes, for finding the changes that must keep their order with them. */
  private static final class Footprint {
    private final Set<Path> paths = new LinkedHashSet<>();
    private final Set<Path> ancestors = new LinkedHashSet<>();

    void add(Change change) {
      for (Path path : change.paths()) {
        paths.add(path);
        for (Path above = path.getParent(); above != null; above = above.getParent()) {
          ancestors.add(above);
        }
      }
    }

    boolean overlaps(Change change) {
      for (Path path : change.paths()) {
        for (Path above = path; above != null; above = above.getParent()) {
          if (paths.contains(above)) {
            return true;
          }
        }
      }
      return change.paths().stream().anyMatch(ancestors::contains);
    }
  }

  private final SortedMap<Path, Inode> current = new TreeMap<>();
  private final SortedMap<Path, Inode> durable = new TreeMap<>();
  private final SortedMap<Long, Change> unsynced = new TreeMap<>();
  private long changes;

  Namespace(Path root) {
    current.put(root, new Inode(true, 0));
    durable.putAll(current);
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
      change(List.of(path), files -> files.put(path, inode));
    }
    return get(path);
  }

  void delete(Path path) {
    change(List.of(path), files -> files.remove(path));
  }

  void move(Path from, Path to) {
    change(
        List.of(from, to),
        files -> {
          for (Path path : files.keySet().stream().filter(p -> p.startsWith(from)).toList()) {
            files.put(
                to.resolve(from.relativize(path)), Objects.requireNonNull(files.remove(path)));
          }
        });
  }

  /**
   * Syncing a file commits its creation, but not a later rename. Syncing a directory also commits
   * the changes to its own entries.
   */
  void sync(Inode inode) {
    inode.sync();
    if (inode.directory || unsynced.containsKey(inode.created)) {
      commit(change -> change.number() == inode.created || change.directories().contains(inode));
    }
  }

  /** Reverts to what reached the disk, and describes each loss. */
  List<String> crash(RandomGenerator random) {
    List<String> damage = new ArrayList<>();
    List<Change> pending = List.copyOf(unsynced.values());
    int firstLost = pending.size() - random.nextInt(pending.size() + 1);
    boolean keepsLater = pending.size() - firstLost > 1 && random.nextBoolean();
    Footprint lost = new Footprint();
    for (int i = 0; i < pending.size(); i++) {
      Change change = pending.get(i);
      if (i < firstLost
          || (i > firstLost && keepsLater && !lost.overlaps(change) && random.nextBoolean())) {
        apply(change);
      } else {
        lost.add(change);
      }
    }
    if (!unsynced.isEmpty()) {
      String which = unsynced.size() == pending.size() - firstLost ? "the last " : "a random ";
      damage.add("lost " + which + unsynced.size() + " of the unsynced directory changes");
    }
    unsynced.clear();
    current.clear();
    current.putAll(durable);
    // The names of temporary files differ between runs, so they must not decide the order.
    current.entrySet().stream()
        .sorted(Comparator.comparingLong(file -> file.getValue().created))
        .forEachOrdered(file ->
            file.getValue()
                .crash(random)
                .ifPresent(loss -> damage.add(file.getKey() + " " + loss)));
    return damage;
  }

  private void change(List<Path> paths, Consumer<SortedMap<Path, Inode>> effect) {
    List<Inode> directories =
        paths.stream()
            .map(path -> get(Objects.requireNonNullElse(path.getParent(), path)))
            .toList();
    effect.accept(current);
    changes++;
    unsynced.put(changes, new Change(changes, paths, directories, effect));
  }

  /** Makes the chosen changes durable, with the earlier ones that they depend on. */
  private void commit(Predicate<Change> chosen) {
    Footprint needed = new Footprint();
    List<Change> committed = new ArrayList<>();
    for (Change change : unsynced.reversed().values()) {
      if (chosen.test(change) || needed.overlaps(change)) {
        needed.add(change);
        committed.add(change);
      }
    }
    committed.reversed().forEach(this::apply);
  }

  private void apply(Change change) {
    change.effect().accept(durable);
    unsynced.remove(change.number());
  }
}
