package io.weft.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.backup.AutomaticBackups.Position;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.machine.RegistryState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutomaticBackupsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  @TempDir Path directory = Path.of("set by JUnit");

  private void add(long index, long hour) throws IOException {
    var head =
        new RegistryCopyView("c", "ca", index, START.plusSeconds(hour * 3_600).toString(), "h", "");
    new BackupDirectory(directory).add(Backup.of(head, new RegistryState().snapshot()));
  }

  @Test
  void keepsTheRecentOnesAndTheLastOfEachDayAndForeignFiles() throws IOException {
    Path foreign = Files.writeString(directory.resolve("mine.backup"), "");
    for (int i = 0; i < 40; i++) {
      add(i, i * 6L);
    }
    Files.delete(foreign);
    List<Long> kept = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        kept.add(Backup.read(file).head().index());
      }
    }
    assertThat(kept).hasSize(16).startsWith(15L, 19L, 23L, 27L, 28L).endsWith(39L);
  }

  @Test
  void aClockThatWentBackDoesNotDiscardTheNewest() throws IOException {
    for (int i = 0; i < 20; i++) {
      add(i, i * -24L);
    }
    assertThat(new BackupDirectory(directory).newest().head().index()).isEqualTo(19);
  }

  @Test
  void isDueHourlyIfChangedAndAtOnceForANewCaOrEpoch() {
    Position last = new Position(5, "ca", false, START);
    Instant later = START.plusSeconds(3_600);
    assertThat(
            List.of(
                new Position(5, "ca", false, later),
                new Position(6, "ca", false, later.minusSeconds(1))))
        .noneMatch(now -> now.isDueAfter(last));
    assertThat(
            List.of(
                new Position(6, "ca", false, later),
                new Position(6, "next", true, START),
                new Position(RecoveryEpoch.after(5, 0), "ca", false, START)))
        .allMatch(now -> now.isDueAfter(last));
  }
}
