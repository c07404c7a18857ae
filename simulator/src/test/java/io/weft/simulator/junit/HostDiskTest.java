package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.testing.Tries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostDiskTest {
  private static final String ENOSPC = "No space left on device";
  private static final String EIO = "Input/output error";

  private interface Writes {
    void to(Path disk) throws IOException;
  }

  private static void force(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private static String contents(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file) : "absent";
  }

  /** The contents of the file "f" after a crash, over many seeds. */
  private static Set<String> outcomes(Writes writes) {
    Set<String> seen = new TreeSet<>();
    Simulation.members(1)
        .seeds(100)
        .run(cluster -> {
          Path disk = cluster.deploy(Host::disk).on(1);
          writes.to(disk);
          cluster.restart(1);
          String survived = contents(disk.resolve("f"));
          cluster.restart(1);
          assertThat(contents(disk.resolve("f"))).isEqualTo(survived);
          seen.add(survived);
        });
    return seen;
  }

  @Test
  void anUnsyncedAppendIsLostTornOrKept() {
    assertThat(
            outcomes(disk -> {
              force(Files.writeString(disk.resolve("f"), "old"));
              Files.writeString(disk.resolve("f"), "ab", APPEND);
            }))
        .containsExactlyInAnyOrder("old", "olda", "oldab", "old\0\0");
  }

  @Test
  void onlyASyncMakesANewFileDurable() {
    assertThat(outcomes(disk -> Files.writeString(disk.resolve("f"), "a")))
        .contains("absent", "", "a");
    assertThat(outcomes(disk -> Files.writeString(disk.resolve("f"), "a", CREATE, DSYNC)))
        .containsExactly("a");
  }

  @Test
  void anAtomicReplacementNeedsBothSyncs() {
    assertThat(outcomes(disk -> replace(disk, false))).contains("old", "", "new");
    assertThat(outcomes(disk -> replace(disk, true))).containsExactly("new", "old");
    assertThat(
            outcomes(disk -> {
              replace(disk, true);
              force(disk);
            }))
        .containsExactly("new");
  }

  private static void replace(Path disk, boolean sync) throws IOException {
    force(Files.writeString(disk.resolve("f"), "old"));
    Path next = Files.writeString(Files.createTempFile(disk, "f", ".tmp"), "new");
    if (sync) {
      force(next);
    }
    Files.move(next, disk.resolve("f"), StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void aCrashLosesDirectoryChangesIndependently() {
    Set<Set<String>> seen = new LinkedHashSet<>();
    Simulation.members(1)
        .seeds(100)
        .run(cluster -> {
          Path disk = cluster.deploy(Host::disk).on(1);
          Files.createFile(disk.resolve("a"));
          Files.createFile(disk.resolve("b"));
          Files.createFile(Files.createDirectory(disk.resolve("d")).resolve("c"));
          force(disk.resolve("d"));
          cluster.restart(1);
          Set<String> names = new TreeSet<>(tree(disk).keySet());
          assertThat(names).contains("d/c");
          names.retainAll(Set.of("a", "b"));
          seen.add(names);
        });
    assertThat(seen).containsOnly(Set.of(), Set.of("a"), Set.of("b"), Set.of("a", "b"));
  }

  @Test
  void aFullDiskCutsOneWriteShortAndRefusesToGrow() {
    Set<Integer> counts = new TreeSet<>();
    Simulation.members(1)
        .seeds(30)
        .run(cluster -> {
          Path disk = cluster.deploy(Host::disk).on(1);
          Path file = Files.writeString(disk.resolve("f"), "old");
          cluster.fillDisk(1);
          try (FileChannel log = FileChannel.open(file, APPEND)) {
            ByteBuffer data = UTF_8.encode("abc");
            Throwable error = catchThrowable(() -> log.write(data));
            assertThat(error != null).isEqualTo(data.position() == 0);
            assertThatIOException().isThrownBy(() -> log.write(data)).withMessage(ENOSPC);
            assertThat(contents(file)).isEqualTo("oldabc".substring(0, 3 + data.position()));
            counts.add(data.position());
          }
          force(Files.writeString(file, "new", WRITE));
          cluster.restart(1);
          assertThat(contents(file)).startsWith("new");
          Files.delete(file);
          assertThatIOException().isThrownBy(() -> Files.createFile(file)).withMessage(ENOSPC);
          cluster.repairDisk(1);
          assertThat(contents(Files.writeString(file, "again"))).isEqualTo("again");
        });
    assertThat(counts).containsExactly(0, 1, 2);
  }

  @Test
  void failingWritesLeaveTheDiskReadable() {
    Simulation.members(1)
        .run(cluster -> {
          Path disk = cluster.deploy(Host::disk).on(1);
          Path file = Files.writeString(disk.resolve("f"), "old");
          cluster.failWrites(1);
          for (Writes change :
              List.<Writes>of(
                  _ -> Files.writeString(file, "x", WRITE),
                  _ -> Files.writeString(file, ""),
                  _ -> Files.delete(file),
                  _ -> Files.move(file, disk.resolve("g")),
                  _ -> Files.copy(file, disk.resolve("g")),
                  _ -> Files.createDirectory(disk.resolve("d")))) {
            assertThatIOException().isThrownBy(() -> change.to(disk)).withMessage(EIO);
          }
          assertThat(tree(disk)).isEqualTo(Map.of("", "directory", "f", "old"));
          cluster.heal();
          Files.delete(file);
        });
  }

  @Test
  void retryingAFailedSyncDoesNotSaveItsWrites() {
    Set<String> seen = new TreeSet<>();
    Simulation.members(1)
        .seeds(20)
        .run(cluster -> {
          Path file = Files.writeString(cluster.deploy(Host::disk).on(1).resolve("f"), "a");
          cluster.failSyncs(1);
          assertThatIOException().isThrownBy(() -> force(file)).withMessage(EIO);
          cluster.repairDisk(1);
          force(Files.writeString(file, "b", APPEND));
          assertThat(contents(file)).isEqualTo("ab");
          cluster.restart(1);
          seen.add(contents(file));
        });
    assertThat(seen).containsOnly("ab", "\0b");
  }

  @Test
  void anyCrashLeavesAConsistentTree() {
    Simulation.members(1)
        .seeds(Tries.of(30))
        .run(cluster -> {
          Path disk = cluster.deploy(Host::disk).on(1);
          for (int step = 1; step <= 200; step++) {
            Throwable error = catchThrowable(() -> randomOperation(cluster.random()).to(disk));
            assertThat(error == null || error instanceof IOException).as("%s", error).isTrue();
            if (step % 20 == 0) {
              cluster.restart(1);
              Map<String, String> survived = tree(disk);
              cluster.restart(1);
              assertThat(tree(disk)).isEqualTo(survived);
            }
          }
        });
  }

  @Test
  void aCrashAtASyncEndsTheTaskAndSparesOtherHosts() {
    Set<String> seen = new TreeSet<>();
    Simulation.members(2)
        .seeds(20)
        .run(cluster -> {
          List<Host> hosts = cluster.deploy(host -> host).running();
          List<String> finished = new ArrayList<>();
          cluster.crashAtSync(2);
          cluster.heal();
          cluster.crashAtSync(1);
          for (Host host : hosts) {
            var _ =
                host.scheduler()
                    .submit(() -> {
                      try {
                        force(Files.writeString(host.disk().resolve("f"), "a"));
                        return finished.add(host.name());
                      } finally {
                        Files.createFile(host.disk().resolve("cleanup"));
                      }
                    });
          }
          cluster.advance(ofSeconds(1));
          assertThat(cluster.running()).containsExactly(2);
          assertThat(finished).containsExactly("h2");
          assertThat(hosts.getFirst().disk().resolve("cleanup")).doesNotExist();
          seen.add(contents(hosts.getFirst().disk().resolve("f")));
        });
    assertThat(seen).contains("absent", "");
  }

  @Test
  void syncedFilesMatchARealFileSystem(@TempDir Path temporary) {
    Simulation.members(1)
        .seeds(Tries.of(20))
        .run(cluster -> {
          Path real = Files.createTempDirectory(temporary, "run");
          Path disk = cluster.deploy(Host::disk).on(1);
          for (int step = 0; step < 200; step++) {
            Writes operation = randomOperation(cluster.random());
            Throwable expected = catchThrowable(() -> operation.to(real));
            Throwable actual = catchThrowable(() -> operation.to(disk));
            assertThat(actual == null)
                .as("%s, but really %s", actual, expected)
                .isEqualTo(expected == null);
          }
          for (String name : tree(disk).keySet()) {
            force(disk.resolve(name));
          }
          cluster.restart(1);
          assertThat(tree(disk)).isEqualTo(tree(real));
        });
  }

  private static Writes randomOperation(RandomGenerator random) {
    List<String> names = List.of("a", "b", "d/a", "e/a");
    String one = names.get(random.nextInt(names.size()));
    String other = names.get(random.nextInt(names.size()));
    int number = random.nextInt(20);
    String text = "text" + number;
    return switch (random.nextInt(9)) {
      case 0 -> root -> Files.writeString(root.resolve(one), text);
      case 1 -> root -> Files.writeString(root.resolve(one), text, CREATE, APPEND);
      case 2 -> root -> Files.delete(root.resolve(one));
      case 3 ->
          root ->
              Files.move(root.resolve(one), root.resolve(other), StandardCopyOption.ATOMIC_MOVE);
      case 4 ->
          root ->
              Files.copy(
                  root.resolve(one), root.resolve(other), StandardCopyOption.REPLACE_EXISTING);
      case 5 -> root -> Files.createDirectories(root.resolve("d"));
      case 6 ->
          root ->
              Files.move(root.resolve("d"), root.resolve("e"), StandardCopyOption.REPLACE_EXISTING);
      default ->
          root -> {
            try (FileChannel file = FileChannel.open(root.resolve(one), READ, WRITE)) {
              file.truncate(number / 2).write(UTF_8.encode(text), number);
              file.write(new ByteBuffer[] {UTF_8.encode("x"), UTF_8.encode("y")});
            }
          };
    };
  }

  private static Map<String, String> tree(Path root) throws IOException {
    Map<String, String> tree = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        tree.put(
            root.relativize(path).toString(),
            Files.isDirectory(path) ? "directory" : contents(path));
      }
    }
    return tree;
  }
}
