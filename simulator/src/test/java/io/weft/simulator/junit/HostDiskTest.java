package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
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
        .run(
            cluster -> {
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
            outcomes(
                disk -> {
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
            outcomes(
                disk -> {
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
  void aCrashAtASyncEndsTheTaskAndSparesOtherHosts() {
    Set<String> seen = new TreeSet<>();
    Simulation.members(2)
        .seeds(20)
        .run(
            cluster -> {
              List<Host> hosts = cluster.deploy(host -> host).running();
              List<String> finished = new ArrayList<>();
              cluster.crashAtSync(2);
              cluster.heal();
              cluster.crashAtSync(1);
              for (Host host : hosts) {
                var _ =
                    host.scheduler()
                        .submit(
                            () -> {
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
        .seeds(20)
        .run(
            cluster -> {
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
