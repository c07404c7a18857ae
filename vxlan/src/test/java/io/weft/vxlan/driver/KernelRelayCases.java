package io.weft.vxlan.driver;

/** Needs a kernel with ESP; {@link KernelDriverTest} runs it. */
class KernelRelayCases extends RelayContract {
  @Override
  DriverChoice driver() {
    return DriverChoice.KERNEL;
  }
}
