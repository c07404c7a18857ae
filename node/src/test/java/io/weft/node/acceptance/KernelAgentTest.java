package io.weft.node.acceptance;

import io.weft.testing.EspKernel;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverProbe;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Agents with the {@code kernel} driver, on a kernel that has ESP. In QEMU they take so long that
 * they run on demand only.
 */
@Tag("netns")
final class KernelAgentTest {
  private static final String WORD = "qemu-agents";
  private static final int MINUTES = 45;

  @Test
  void allCasesHoldOnAKernelWithEsp() throws IOException, InterruptedException {
    AcceptanceLab.requireNamespaces();
    boolean here = thisKernelHasEsp();
    String required = System.getenv().getOrDefault("WEFT_REQUIRE", "");
    Assumptions.assumeTrue(
        here || List.of(required.split(",", -1)).contains(WORD),
        "this kernel has no ESP, and agents in QEMU take many minutes: WEFT_REQUIRE="
            + WORD
            + " runs them");
    var _ = PackedProgram.get(); // here, where nothing is emulated
    EspKernel.run(here, MINUTES, KernelAgentCases.class);
  }

  private static boolean thisKernelHasEsp() {
    try (NetworkNamespace here = NetworkNamespace.createPrivate()) {
      DataPlaneConfig config =
          DataPlaneConfig.of(DriverChoice.AUTO, java.net.InetAddress.getLoopbackAddress());
      return here.call(() -> DriverProbe.choose(config)).kind() == DriverKind.KERNEL;
    }
  }
}
