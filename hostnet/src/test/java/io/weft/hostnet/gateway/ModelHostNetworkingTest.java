package io.weft.hostnet.gateway;

import io.weft.vxlan.testing.ModelKernel;
import org.junit.jupiter.api.BeforeEach;

class ModelHostNetworkingTest extends HostNetworkingContract {
  @BeforeEach
  void open() {
    ModelKernel outer = new ModelKernel();
    ModelKernel inner = new ModelKernel();
    insideFd = 5;
    insidePath = "/netns/a";
    outer.makeKnown(insideFd, inner);
    outer.bind(insidePath, insideFd);
    host = outer;
    inside = inner;
    restart();
  }
}
