package io.weft.node.resource.verify;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.config.HostNetwork;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.endpoints.TemporaryNetworkController;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** A verification's network, services and policy in the registry. */
final class TestNetwork {
  /**
   * The ranges for test subnets, with the benchmarking range (RFC 2544) first. Automatic subnets
   * come from none of these.
   */
  private static final List<IpPrefix> RANGES =
      Stream.of("198.18.0.0/15", "100.124.0.0/14", "10.252.0.0/14")
          .map(IpPrefix::parseSubnet)
          .toList();

  private static final int SUBNET_LENGTH = 22;
  private static final int HOST_BLOCK_LENGTH = 29;
  private static final int CREATE_ATTEMPTS = 3;

  /** A tolerant health check, so that a slow host does not eject its backend. */
  private static final HealthCheck HEALTH =
      new HealthCheck(new Probe.Tcp(TestServer.OPEN_PORT), 1_000, 10_000, 3, 0);

  final String id;
  final String name;

  private final CoreClient calls;

  TestNetwork(CoreClient calls, NodeId self) {
    this.calls = calls;
    int nonce = new SecureRandom().nextInt();
    id = HexFormat.of().toHexDigits(nonce);
    name = TemporaryNetwork.name(self, nonce);
  }

  String server(Host host) {
    return "verify-" + id + "-" + host.id().shortForm();
  }

  String service(Host host) {
    return server(host) + "-vip";
  }

  /**
   * Picks a free subnet at random, so that concurrent runs rarely collide. Subnets that overlap a
   * route come last, but still work, since no host routes into the test network.
   */
  static IpPrefix freeSubnet(List<IpPrefix> taken, List<IpPrefix> routes) {
    List<IpPrefix> candidates = new ArrayList<>();
    for (IpPrefix range : RANGES) {
      int count = range.blockCount(SUBNET_LENGTH).intValueExact();
      int first = ThreadLocalRandom.current().nextInt(count);
      for (int i = 0; i < count; i++) {
        candidates.add(range.block(SUBNET_LENGTH, BigInteger.valueOf((first + i) % count)));
      }
    }
    return Stream.concat(
            candidates.stream().filter(subnet -> routes.stream().noneMatch(subnet::overlaps)),
            candidates.stream())
        .filter(subnet -> taken.stream().noneMatch(subnet::overlaps))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.REFUSED, "no /%d is free in %s".formatted(SUBNET_LENGTH, RANGES)));
  }

  String create() {
    calls.put(new TemporaryNetworkController.Hold(name));
    for (int attempt = 1; ; attempt++) {
      IpPrefix subnet = freeSubnet(calls.endpoints(TestNetwork::taken), HostNetwork.routes());
      int mtu =
          calls.registry(
              registry -> registry.networks().stream().mapToInt(Network::mtu).max().orElse(0));
      try {
        submit(
            new NetworkCommands.CreateNetwork(name, subnet, null, 0, mtu, HOST_BLOCK_LENGTH)
                .ofKind(NetworkKind.INTERNAL));
        return "created %s (%s)".formatted(name, subnet);
      } catch (CompletionException e) {
        boolean lostRace = calls.endpoints(TestNetwork::taken).stream().anyMatch(subnet::overlaps);
        if (!lostRace || attempt == CREATE_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private static List<IpPrefix> taken(EndpointQueries core) {
    List<IpPrefix> taken = new ArrayList<>();
    core.registry().networks().forEach(network -> taken.add(network.subnet()));
    core.members().forEach(member -> taken.add(IpPrefix.host(member.address().ip())));
    // Hosts withdraw an advertised route that overlaps any network.
    core.lastKnownEndpoints().values().stream()
        .flatMap(List::stream)
        .flatMap(endpoint -> Stream.ofNullable(endpoint.gateway()))
        .forEach(gateway -> gateway.routes().forEach(route -> taken.add(route.subnet())));
    return taken;
  }

  /**
   * Creates a host's service and returns its address. With one backend, each connection takes a
   * known path.
   */
  String createService(Host host) {
    var spec =
        new ServiceSpec(
            selector(Fixture.NAME_LABEL, server(host)),
            List.of(
                new ServicePort(
                    PortRange.Protocol.TCP, TestServer.OPEN_PORT, TestServer.OPEN_PORT, List.of())),
            Frontend.Algorithm.ROUND_ROBIN,
            HEALTH);
    var answer = submit(new ServiceCommands.CreateService(service(host), name, null, spec));
    return ((CommandResult.ServiceAnswer) answer).service().address().toString();
  }

  /**
   * Applies the test policy. Clients match one rule's source and the other's port, so a denial
   * tests both.
   */
  String applyPolicy() {
    var rules =
        List.of(
            allow(Fixture.CLIENT, TestServer.OPEN_PORT),
            allow(Fixture.SERVER, TestServer.GUARDED_PORT));
    submit(
        new PolicyCommands.ApplyPolicy(
            new Policy(name, name, selector(Fixture.ROLE_LABEL, Fixture.SERVER), rules)));
    return "applied";
  }

  String removePolicy() {
    submit(new PolicyCommands.RemovePolicy(name));
    return "removed";
  }

  String remove() {
    if (calls.registry(registry -> registry.network(name)).isPresent()) {
      submit(new NetworkCommands.RemoveNetwork(name));
    }
    return "removed " + name;
  }

  /** Hands the network's cleanup to the core, which retries until it is gone. */
  void release() {
    calls.put(new TemporaryNetworkController.Release(name));
  }

  private CommandResult.Answer submit(RegistryCommand command) {
    return Fixture.bounded(calls.submit(command)).join();
  }

  private static Policy.Rule allow(String role, int port) {
    return Policy.Rule.of(
        selector(Fixture.ROLE_LABEL, role), null, List.of(PortRange.parse("tcp/" + port)));
  }

  private static LabelSelector selector(String key, String value) {
    return new LabelSelector(new TreeMap<>(Map.of(key, value)));
  }
}
