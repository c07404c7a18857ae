package io.weft.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostServicesTest {

  @Test
  void composeBefore231IsNamed() {
    assertThat(ComposeCheck.of("2.26.1-4\n").orElseThrow().detail()).contains("Compose 2.26.1-4 ");
    assertThat(List.of("v2.30.3", "1.29.2")).allMatch(old -> ComposeCheck.of(old).isPresent());
    assertThat(List.of("2.31.0", "5.5.1", "dev", "")).allMatch(v -> ComposeCheck.of(v).isEmpty());
  }

  @Test
  void runningManagersNeedThePackagedFiles(@TempDir Path root) throws IOException {
    assertThat(HostServices.managers(root)).isEmpty();
    for (String running : List.of("NetworkManager", "firewalld", "systemd/netif/state")) {
      Files.createDirectories(root.resolve("run").resolve(running));
    }
    assertThat(HostServices.managers(root)).hasSize(3).allMatch(check -> check.hint() != null);
    Path local = Files.createDirectory(root.resolve("usr")).resolve("local");
    Files.createSymbolicLink(local, Path.of("src/main/packaging").toAbsolutePath());
    assertThat(HostServices.managers(root))
        .filteredOn(check -> check.hint() == null)
        .extracting(Check::name)
        .containsExactly("networkd");
    Files.delete(local);
    Files.delete(root.resolve("usr"));
    Files.createSymbolicLink(root.resolve("usr"), Path.of("src/main/packaging").toAbsolutePath());
    assertThat(HostServices.managers(root)).hasSize(3).allMatch(check -> check.hint() == null);
  }
}
