package io.weft.vxlan.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LinuxKernelTest extends KernelContractTest {
  private final NetworkNamespace here = Namespaces.create();
  private final NetworkNamespace there = Namespaces.create();
  private final Kernel kernel = LinuxKernel.open(here);
  private final Kernel other = LinuxKernel.open(there);

  @Override
  Kernel kernel() {
    return kernel;
  }

  @Override
  Kernel other() {
    return other;
  }

  @Override
  int otherFd() {
    return there.fd();
  }

  @Test
  void theOwnerOfAnAddressIsFoundWhetherItIsUpOrDown() {
    kernel.change(new KernelChange.CreateBridge("owner", 1400));
    kernel.change(new KernelChange.SetUp("lo", true));
    for (boolean up : List.of(false, true)) {
      kernel.change(new KernelChange.SetUp("owner", up));
      for (IpPrefix own : List.of(IpPrefix.parse("10.1.0.1/24"), IpPrefix.parse("fd00::1/64"))) {
        kernel.change(new KernelChange.PutAddress("owner", own));
        assertThat(here.call(() -> AddressOwner.of(own.address())).map(LinkState::name))
            .contains("owner");
        kernel.change(new KernelChange.RemoveAddress("owner", own));
        assertThat(here.call(() -> AddressOwner.of(own.address()))).isEmpty();
      }
    }
  }

  @AfterEach
  void close() {
    kernel.close();
    other.close();
    here.close();
    there.close();
  }
}
