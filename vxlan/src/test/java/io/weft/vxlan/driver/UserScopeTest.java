package io.weft.vxlan.driver;

class UserScopeTest extends ScopeContract {
  @Override
  DriverChoice driver() {
    return DriverChoice.USER;
  }
}
