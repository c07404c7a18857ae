package io.weft.raft.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.raft.store.testing.MemoryDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a store says of bytes that changed, files that are gone, and a disk that is full. */
class DamageTest {
  private static final int SEGMENT_BYTES = 1_000;
  private static final String FIRST = "log-0000000000000000001";

  private final MemoryDisk disk = new MemoryDisk("disk");

  @BeforeEach
  void fill() throws IOException {
    try (RaftStore store = RaftStore.open(disk, SEGMENT_BYTES)) {
      store.saveVote(new Vote(3, "somebody"));
      store.saveMembers(new byte[] {1, 2, 3});
      for (int i = 1; i <= 30; i++) {
        store.log().append(3, ("entry " + i).getBytes(StandardCharsets.UTF_8));
      }
      store.log().sync();
      store.saveSnapshot(new StateSnapshot(2, 3, new byte[] {4, 5}));
    }
  }

  private static RaftStore open(MemoryDisk disk) throws IOException {
    return RaftStore.open(disk, SEGMENT_BYTES);
  }

  @Test
  void everyFlippedByteIsFoundAndItsFileNamedINVRAFT1() throws IOException {
    Random random = new Random(5);
    List<String> names = disk.list().stream().filter(n -> !n.equals(SafeMark.NAME)).toList();
    assertThat(names).hasSize(5); // two of them the log's
    for (String name : names) {
      int written = written(disk.read(name));
      for (int at = 0; at < written; at++) {
        MemoryDisk damaged = disk.copy();
        damaged.flip(name, at, 1 << random.nextInt(8));
        Throwable thrown = catchThrowable(() -> open(damaged));
        assertThat(thrown)
            .as("byte %d of %s", at, name)
            .isInstanceOf(DamagedException.class)
            .hasMessageContaining("disk/" + name);
      }
    }
  }

  /** Behind that there is nothing to damage. */
  private static int written(byte[] file) {
    int end = file.length;
    while (file[end - 1] == 0) {
      end--;
    }
    return end;
  }

  @Test
  void damageIsNamedWithItsFirstByte() throws IOException {
    int second = Layout.HEADER_BYTES + Layout.recordBytes("entry 1".length());
    disk.flip(FIRST, second + 20, 1);
    assertThatThrownBy(() -> open(disk))
        .hasMessage("disk/" + FIRST + " is damaged at byte " + second);
  }

  /** A lost sector looks like one that was never written, but for what later entries say. */
  @Test
  void zerosWhereSafeEntriesStoodAreDamage() throws IOException {
    try (RaftStore store = RaftStore.open(disk, 100_000)) {
      store.log().append(3, "much ".repeat(400).getBytes(StandardCharsets.UTF_8));
      store.log().append(3, new byte[] {1});
      store.log().sync();
      store.log().append(3, new byte[] {2});
      store.log().sync();
    }
    String last = disk.list().stream().filter(Segment::isSegment).toList().getLast();
    byte[] bytes = disk.read(last);
    for (int at = 512; at < 1_024; at++) {
      if (bytes[at] != 0) {
        disk.flip(last, at, bytes[at]);
      }
    }
    assertThatThrownBy(() -> open(disk)).isInstanceOf(DamagedException.class);
  }

  @Test
  void aMissingFileIsDamage() throws IOException {
    for (String name : List.of(FIRST, "vote")) {
      MemoryDisk damaged = disk.copy();
      damaged.delete(name);
      assertThatThrownBy(() -> open(damaged)).as(name).isInstanceOf(DamagedException.class);
    }
    MemoryDisk empty = disk.copy();
    for (String name : disk.list()) {
      if (!name.equals("vote")) {
        empty.delete(name);
      }
    }
    assertThatThrownBy(() -> open(empty)).hasMessageContaining("missing");
    try (RaftStore store = open(disk)) {
      store.saveSnapshot(new StateSnapshot(29, 3, new byte[0]));
      store.log().compact(29);
      assertThat(store.log().baseIndex()).isPositive();
    }
    disk.delete("snapshot");
    assertThatThrownBy(() -> open(disk))
        .hasMessageContaining("disk/snapshot is damaged or missing");
  }

  @Test
  void aFullDiskIsAnErrorAndNoLoss() throws IOException {
    try (RaftStore store = open(disk)) {
      disk.full(true);
      assertThatThrownBy(
              () -> {
                store.log().append(3, new byte[100_000]);
                store.log().sync();
              })
          .hasMessageContaining("No space left");
      disk.full(false);
      assertThatThrownBy(() -> store.log().append(3, new byte[1]))
          .as("what is on the disk is not known any more")
          .hasMessageContaining("after an earlier failure");
    }
    try (RaftStore store = open(disk)) {
      assertThat(store.log().lastIndex()).isEqualTo(30);
      assertThat(store.vote()).isEqualTo(new Vote(3, "somebody"));
    }
  }

  @Test
  void aSnapshotFromElsewhereReplacesALogThatDoesNotHaveItsLastEntry() throws IOException {
    try (RaftStore store = open(disk)) {
      store.saveSnapshot(new StateSnapshot(10, 2, new byte[0])); // entry 10 here is of term 3
      assertThat(store.log().baseIndex()).isEqualTo(10);
      assertThat(store.log().lastIndex()).isEqualTo(10);
      assertThat(store.log().lastTerm()).isEqualTo(2);
    }
  }

  @Test
  void aSnapshotLeavesTheEntriesBehindItWhereTheLogHasItsLastEntry() throws IOException {
    try (RaftStore store = open(disk)) {
      store.saveSnapshot(new StateSnapshot(10, 3, new byte[0]));
      assertThat(store.log().lastIndex()).isEqualTo(30);
    }
  }

  @Test
  void aLogThatHasLostItsEndIsNoShorterOneINVRAFT1() throws IOException {
    String last = disk.list().stream().filter(Segment::isSegment).toList().getLast();
    for (int length = written(disk.read(last)) - 1; length >= 0; length--) {
      MemoryDisk cut = disk.copy();
      cut.open(last).truncate(length);
      for (int start = 1; start <= 2; start++) {
        assertThatThrownBy(() -> open(cut))
            .as("%d bytes, start %d", length, start)
            .isInstanceOf(DamagedException.class);
      }
    }
    for (String name : List.of(last, FIRST)) {
      disk.delete(name);
      assertThatThrownBy(() -> open(disk)).hasMessageContaining("previously reached entry 30");
    }
  }

  @Test
  void aDamagedMarkAccusesNoWholeLog() throws IOException {
    disk.flip(SafeMark.NAME, 2, 1);
    try (RaftStore store = open(disk)) {
      assertThat(store.log().lastIndex()).isEqualTo(30);
    }
  }
}
