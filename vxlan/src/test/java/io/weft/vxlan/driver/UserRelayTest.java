package io.weft.vxlan.driver;

class UserRelayTest extends RelayContract {
  @Override
  DriverChoice driver() {
    return DriverChoice.USER;
  }
}
