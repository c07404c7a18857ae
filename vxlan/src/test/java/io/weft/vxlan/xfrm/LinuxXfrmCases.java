package io.weft.vxlan.xfrm;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.Namespaces;
import org.junit.jupiter.api.AfterEach;

/** The same of a real kernel; it needs ESP, and so is run by {@code KernelDriverTest}. */
public final class LinuxXfrmCases extends XfrmContract {
  private final NetworkNamespace here = Namespaces.create();
  private final LinuxXfrm xfrm = LinuxXfrm.open(here);

  @Override
  Xfrm xfrm() {
    return xfrm;
  }

  @AfterEach
  void close() {
    xfrm.close();
    here.close();
  }
}
