package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.endpoints.RangeExchange;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.AddressRanges.Auxiliary;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three hosts share the IP range of a dual-stack network. */
class AddressRangesTest {
  private static final int HOSTS = 3;
  private static final List<Auxiliary> AUXILIARY =
      List.of(
          new Auxiliary("nas", IpAddress.parse("10.9.8.2")),
          new Auxiliary("nas", IpAddress.parse("fd00:9::802")));

  private final HostWorld world;

  AddressRangesTest(@TempDir Path directory) {
    world = new HostWorld(5, directory).grown(HOSTS);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @ParameterizedTest
  @CsvSource({
    "10.9.8.0/29, fd00:9::/80, 7",
    "10.9.8.0/28, fd00:9::800/124, 15",
    "10.9.8.0/24, fd00:9::800/125, 7"
  })
  void hostsUseEveryDynamicAddressAndNoOther_INV_IPAM_1(String range, String range6, int size) {
    AddressRanges ranges = create(range, range6);
    Random random = new Random(size);
    List<IpAddress> given = new ArrayList<>();
    LocalEndpoint last = null;
    for (int i = 0; i < size; i++) {
      last = world.attached(i == size - 1 ? 1 : 1 + random.nextInt(HOSTS), "blue");
      last.record().ips().forEach(ip -> given.add(IpAddress.of(ip)));
    }
    assertThat(given)
        .hasSize(2 * size)
        .doesNotHaveDuplicates()
        .allMatch(ip -> (ip.isIpv6() ? ranges.range6() : ranges.range()).contains(ip))
        .noneMatch(ranges::isAuxiliary);
    assertThat(world.await(world.attaching(2, world.order("blue"))).refusal().message())
        .contains("no free address", "IP range");

    world.await(world.detaching(1, last.record().id())).granted();
    assertThat(world.attached(2, "blue").record().ips()).containsAnyElementsOf(last.record().ips());
  }

  @ParameterizedTest
  @CsvSource({"10.9.0.10, fd00:9:0:0:1::10", "10.9.8.7, fd00:9::7"})
  void aFixedAddressOutsideOrInsideTheRangeMovesBetweenHosts(String ip, String ip6) {
    create("10.9.8.0/24", "fd00:9::/80");
    world.attached(1, "blue");
    for (int host : List.of(2, 3, 1)) {
      LocalEndpoint fixed = world.await(world.attaching(host, order(ip, ip6))).granted();
      assertThat(fixed.record().ips())
          .isEqualTo(ips(List.of(IpAddress.parse(ip), IpAddress.parse(ip6))));
      int other = host % HOSTS + 1;
      assertThat(world.await(world.attaching(other, order(ip, "fd00:9::99"))).refusal().message())
          .contains(ip);
      assertThat(world.await(world.attaching(other, order("10.9.0.99", ip6))).refusal().message())
          .contains(IpAddress.parse(ip6).toString());
      world.await(world.detaching(host, fixed.record().id())).granted();
      world.run(5_000);
    }
  }

  @Test
  void aServiceGetsItsAddressesFromRangesThatHostsHold() {
    AddressRanges ranges = create("10.9.8.0/29", "fd00:9::800/125");
    List<IpAddress> given = new ArrayList<>();
    IntStream.rangeClosed(1, HOSTS)
        .forEach(host ->
            world.attached(host, "blue").record().ips().stream()
                .map(IpAddress::of)
                .forEach(given::add));
    for (String name : List.of("a", "b", "c", "d")) {
      Answer<CommandResult.Answer> answer = new Answer<>();
      var spec =
          ServiceOptions.parse(
              new LabelSelector(new TreeMap<>(Map.of("app", name))), Map.of("ports", "80"));
      world
          .get(1)
          .put(
              new RangeExchange.ClaimForService(
                  new CreateService(name, "blue", null, spec), answer));
      given.addAll(
          ((CommandResult.ServiceAnswer) world.await(answer).granted()).service().addresses());
    }
    assertThat(given)
        .hasSize(14)
        .doesNotHaveDuplicates()
        .allMatch(ip -> (ip.isIpv6() ? ranges.range6() : ranges.range()).contains(ip))
        .noneMatch(ranges::isAuxiliary);
  }

  private AddressRanges create(String range, String range6) {
    AddressRanges ranges =
        new AddressRanges(IpPrefix.parseSubnet(range), IpPrefix.parseSubnet(range6), AUXILIARY);
    world.submit(
        1,
        new CreateNetwork(
                "blue",
                IpPrefix.parseSubnet("10.9.0.0/16"),
                IpPrefix.parseSubnet("fd00:9::/64"),
                0,
                0,
                0)
            .withRanges(ranges));
    world.run(1_000);
    return ranges;
  }

  private AttachOrder order(String ip, String ip6) {
    AttachOrder any = world.order("blue");
    return new AttachOrder(
        any.id(),
        "blue",
        any.netns(),
        any.ifName(),
        ip,
        null,
        new TreeMap<>(),
        List.of(),
        Owner.attached(any.id(), any.ifName()),
        EndpointOptions.NONE,
        IpAddress.parse(ip6));
  }

  private static List<InetAddress> ips(List<IpAddress> addresses) {
    return addresses.stream().map(IpAddress::toInetAddress).toList();
  }
}
