package io.weft.vxlan.user;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One queue's ports by VNI, with allocation-free lookups. Not thread-safe. */
final class PortTable {
  private final List<TapPort> ports = new ArrayList<>();
  private int[] vnis = {};

  @Nullable TapPort get(int vni) {
    int at = Arrays.binarySearch(vnis, vni);
    return at < 0 ? null : ports.get(at);
  }

  void add(TapPort port) {
    ports.add(-Arrays.binarySearch(vnis, port.vni()) - 1, port);
    index();
  }

  void remove(TapPort port) {
    ports.removeIf(other -> other.vni() == port.vni());
    index();
  }

  private void index() {
    vnis = ports.stream().mapToInt(TapPort::vni).toArray();
  }
}
