package io.weft.vxlan.gateway;

import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.driver.BridgeFirewall;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rules that pass a drop policy in iptables, such as Docker's. They are watched only while in use.
 */
final class Iptables implements AutoCloseable {
  private final Supplier<BridgeFirewall> factory;
  private @Nullable BridgeFirewall firewall;

  Iptables(Supplier<BridgeFirewall> factory) {
    this.factory = factory;
  }

  ApplyReport apply() {
    return open().apply(true);
  }

  /** With {@code leftOver}, also removes those of an earlier agent. */
  void remove(boolean leftOver) {
    if (firewall != null || leftOver) {
      open().apply(false);
      close();
    }
  }

  private BridgeFirewall open() {
    if (firewall == null) {
      firewall = factory.get();
    }
    return firewall;
  }

  @Override
  public void close() {
    if (firewall != null) {
      firewall.close();
      firewall = null;
    }
  }
}
