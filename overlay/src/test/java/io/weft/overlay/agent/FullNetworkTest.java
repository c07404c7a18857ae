package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.RangeReturns;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Allocation fails only when the network is full. */
class FullNetworkTest {
  private static final IpPrefix SUBNET = IpPrefix.parseSubnet("10.60.0.0/27");

  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void start() {
    world = new HostWorld(7, directory).grown(3);
  }

  @AfterEach
  void close() {
    world.close();
    assertThat(world.thrown).isEmpty();
  }

  private void create(int hostBlock, @Nullable String reserved) {
    world.submit(
        1,
        new CreateNetwork("blue", SUBNET, null, 0, 0, hostBlock)
            .reserving(reserved == null ? null : IpPrefix.parseSubnet(reserved)));
    world.run(2_000);
  }

  private Answer<LocalEndpoint> attach(int host, @Nullable String ip) {
    return world.await(world.attaching(host, world.order("blue", ip)));
  }

  private List<LocalEndpoint> attachMany(int host, int count) {
    return IntStream.range(0, count).mapToObj(_ -> world.attached(host, "blue")).toList();
  }

  private void detach(int host, LocalEndpoint endpoint) {
    world.await(world.detaching(host, endpoint.record().id())).granted();
  }

  private static String ip(LocalEndpoint endpoint) {
    return endpoint.record().ips().getFirst().getHostAddress();
  }

  @ParameterizedTest
  @CsvSource({"27,,30", "28,,30", "30,,30", "28,10.60.0.4/30,26"})
  void concurrentRequestsGetEveryAddress(int hostBlock, @Nullable String reserved, int capacity) {
    create(hostBlock, reserved);
    List<Answer<LocalEndpoint>> answers =
        IntStream.range(0, capacity)
            .mapToObj(i -> world.attaching(1 + i % 3, world.order("blue")))
            .toList();

    assertThat(answers.stream().map(answer -> ip(world.await(answer).granted())))
        .doesNotHaveDuplicates()
        .doesNotContain("10.60.0.0", "10.60.0.31");
    assertThat(attach(2, null).refusal().message()).contains("no free address", "larger --subnet");
  }

  @Test
  void theLastFreeAddressMovesWithItsMac() {
    create(29, null);
    LocalEndpoint last = attachMany(1, 30).get(11);
    int owner = 1;
    for (int host : List.of(2, 3, 1)) {
      detach(owner, last);
      LocalEndpoint next = attach(host, null).granted();
      assertThat(ip(next)).isEqualTo(ip(last));
      assertThat(next.record().mac()).isEqualTo(last.record().mac());
      last = next;
      owner = host;
    }
  }

  @Test
  void idleBlocksAreReturnedExceptOne() {
    create(29, null);
    attachMany(1, 30).forEach(endpoint -> detach(1, endpoint));
    world.run(3 * RangeReturns.SCAN_MILLIS);
    assertThat(world.get(2).registry().leases())
        .extracting(l -> l.block().toString())
        .containsExactly("10.60.0.0/29");
    assertThat(world.get(1).saved.returns()).isEmpty();
  }

  @Test
  void anyHostCanHaveAnyUnusedAddress() {
    create(28, null);
    assertThat(attach(2, ip(world.attached(1, "blue"))).refusal().message())
        .contains("is in use on host");
    assertThat(ip(attach(2, "10.60.0.2").granted())).isEqualTo("10.60.0.2");
    assertThat(ip(attach(3, "10.60.0.20").granted())).isEqualTo("10.60.0.20");
    assertThat(ip(world.attached(1, "blue"))).isEqualTo("10.60.0.3");
  }

  @Test
  void anUnreachableHolderKeepsItsAddressesAndIsNamed() {
    create(27, null);
    world.attached(3, "blue");
    world.get(3).crash();
    assertThat(attach(1, null).refusal().message())
        .contains(world.get(3).identity.name() + ", which did not respond");
  }

  @Test
  void aReturnOfUnknownOutcomeStaysUnusedAfterACrash() {
    create(27, null);
    world.attached(3, "blue");
    world.attaching(2, world.order("blue", "10.60.0.2"));
    world.until("the return is stored", () -> !world.get(3).saved.returns().isEmpty());
    world.live().forEach(SimHost::crash);
    world.get(3).restart();

    assertThat(world.get(3).registry().leases()).extracting(Lease::block).containsExactly(SUBNET);
    assertThat(ip(world.attached(3, "blue"))).isEqualTo("10.60.0.3");
    world.get(1).restart();
    world.get(2).restart();
    world.until("the return completes", () -> world.get(3).saved.returns().isEmpty());
    assertThat(ip(attach(1, "10.60.0.2").granted())).isEqualTo("10.60.0.2");
  }
}
