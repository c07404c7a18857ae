package io.weft.lab.acceptance;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.EspKernel;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverProbe;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Agents with the {@code kernel} driver, on a kernel that has ESP. */
@Tag("netns")
@Tag("slow")
final class KernelAgentTest {
  private static final String WORD = "qemu-agents";

  /** In CI it has only the processor time that other tests leave. */
  private static final int MINUTES = 70;

  @Test
  void tunnelsRotationsAndARestartHoldOnAKernelWithEsp() throws IOException, InterruptedException {
    AcceptanceLab.requireNamespaces();
    run(KernelAgentCases.class);
  }

  @Test
  void soDoRestartsBehindANat() throws IOException, InterruptedException {
    AcceptanceLab.requireNamespaces();
    String required = System.getenv().getOrDefault("WEFT_REQUIRE", "");
    Assumptions.assumeTrue(
        thisKernelHasEsp() || List.of(required.split(",", -1)).contains(WORD),
        "this kernel has no ESP, and in QEMU these take many minutes: WEFT_REQUIRE="
            + WORD
            + " runs them");
    run(KernelNatCases.class);
  }

  @Test
  void aFirewallThatBlocksProtocol50IsPassed() throws IOException, InterruptedException {
    AcceptanceLab.requireNamespaces();
    run(KernelFirewalledCases.class);
  }

  @Test
  void framesAreRelayed() throws IOException, InterruptedException {
    AcceptanceLab.requireNamespaces();
    run(KernelRelayCases.class);
  }

  private static void run(Class<?> cases) throws IOException, InterruptedException {
    EspKernel.run(thisKernelHasEsp(), MINUTES, EspKernel.Clock.COUNTED, cases);
  }

  private static boolean thisKernelHasEsp() {
    try (NetworkNamespace here = NetworkNamespace.createPrivate()) {
      DataPlaneConfig config =
          DataPlaneConfig.of(DriverChoice.AUTO, java.net.InetAddress.getLoopbackAddress());
      return here.call(() -> DriverProbe.choose(config)).kind() == DriverKind.KERNEL;
    }
  }
}
