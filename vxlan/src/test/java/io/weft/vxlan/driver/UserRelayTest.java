package io.weft.vxlan.driver;

import org.junit.jupiter.api.Tag;

@Tag("ci")
class UserRelayTest extends RelayContract {
  @Override
  DriverChoice driver() {
    return DriverChoice.USER;
  }
}
