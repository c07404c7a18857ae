package io.weft.overlay.planner;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.weft.overlay.planner.HostPlan.HostRoute;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredNetwork;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NetworkHostsTest {
  private final NetworkHosts hosts = new NetworkHosts();

  private static NodeId id(int number) {
    return NodeId.ofBytes(ByteBuffer.allocate(NodeId.BYTES).putInt(number).array());
  }

  private static InetAddress vtep(int number) {
    return InetAddress.ofLiteral("10.0." + number / 256 + "." + number % 256);
  }

  private void enter(int host, int address) {
    hosts.put(id(host), new HostRoute(true, vtep(address), 1400));
  }

  @Test
  void theFloodListIsSortedAndEarlierVersionsStayUnchanged() {
    IntStream.range(0, 50).forEach(i -> enter(i, i * 7 % 50));
    List<InetAddress> before = hosts.floodTo();
    hosts.put(id(0), null);
    IntStream.range(0, 50).forEach(i -> assertThat(before.get(i)).isEqualTo(vtep(i)));
    assertThat(hosts.floodTo()).isNotEqualTo(before).isEqualTo(before.subList(1, 50));
  }

  @Test
  void anAddressStaysWhileItPassesToAnotherHost() {
    enter(1, 9);
    enter(2, 9);
    hosts.put(id(1), null);
    assertThat(hosts.floodTo()).containsExactly(vtep(9));
    hosts.put(id(2), null);
    assertThat(hosts.floodTo()).isEmpty();
  }

  @Test
  void aHostEntersWithoutACopyOfTheFloodList() {
    int size = 8_000;
    IntStream.range(0, size).forEach(this::enterAndPlan);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 100; i++) {
      enterAndPlan(size + i);
    }
    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 100)
        .as("bytes per change; a copy takes at least 4 per host")
        .isLessThan(size);
  }

  private void enterAndPlan(int host) {
    enter(host, host);
    var _ = new DesiredNetwork(1, 1400, List.of(), List.of(), hosts.floodTo());
  }
}
