package io.weft.vxlan.driver;

import org.junit.jupiter.api.Tag;

@Tag("ci")
class UserScopeTest extends ScopeContract {
  @Override
  DriverChoice driver() {
    return DriverChoice.USER;
  }
}
