package io.weft.lab.acceptance.policy;

import io.weft.testing.EspKernel;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Policy, services and the choice of driver on Debian's modular kernel. */
@Tag("slow")
class ModuleOrderTest {
  @Test
  void publishedPortsOnDebiansKernel() throws Exception {
    EspKernel.run(false, 30, EspKernel.Clock.REAL, PublishedPortsTest.class);
  }

  @Test
  void onDebiansKernel() throws Exception {
    EspKernel.run(false, 30, EspKernel.Clock.REAL, ModuleOrderCases.class);
  }
}
