package io.weft.node.health;

import io.weft.overlay.agent.control.Problem;
import io.weft.vxlan.driver.DriverKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Problems of the environment that the agent runs in. */
public record HostProblems(Path dataDir, DriverKind driver) implements HealthMonitor.Source {
  private static final long MIN_FREE_MIB = 16;

  @Override
  public void problems(Consumer<Problem> report) {
    if (driver == DriverKind.CLEAR) {
      report.accept(
          Problem.warn(
              "unencrypted",
              "overlay traffic is sent in plaintext",
              "set driver: auto, unless the underlay is trusted"));
    }
    if (!Files.isWritable(dataDir)) {
      report.accept(
          Problem.fail(
              "disk-unwritable",
              dataDir + " is missing or read-only",
              "repair or remount its file system"));
    } else if (dataDir.toFile().getUsableSpace() < MIN_FREE_MIB << 20) {
      report.accept(
          Problem.warn(
              "disk-low",
              "less than " + MIN_FREE_MIB + " MiB are free in " + dataDir,
              "free some space: no container can connect while the disk is full"));
    }
  }
}
