package io.weft.runtimes.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.networks.NetworkCommands;
import java.io.IOException;
import java.nio.file.Path;

/** The IPAM driver and the network controller, between a fake engine and a real registry. */
final class DriverRig implements AutoCloseable {
  final LocalControlPlane control = new LocalControlPlane();
  final FakeEngine engine;
  final Bindings bindings;
  final AutomaticSubnets subnets;
  final NetworkController networks;
  final IpamDriver ipam;
  final ClaimTracker claims;
  final Releases releases;

  DriverRig(Path directory) throws IOException {
    Path socket = directory.resolve("engine");
    engine = new FakeEngine(socket);
    Engine client = new Engine(socket);
    bindings = new Bindings(directory.resolve("bindings"));
    subnets = new AutomaticSubnets(control, bindings);
    networks = new NetworkController(control, client, bindings, subnets);
    claims = new ClaimTracker(control, client, bindings);
    releases = new Releases(control, client, claims);
    ipam =
        new IpamDriver(
            control,
            releases,
            networks,
            bindings,
            subnets,
            new ReturningContainers(control, client, claims, () -> true));
  }

  static NetworkCommands.CreateNetwork createNetwork(String name, String subnet) {
    return new NetworkCommands.CreateNetwork(name, IpPrefix.parseSubnet(subnet), null, 0, 0, 0);
  }

  /** Lists a user's network with Weft's IPAM driver in the engine, and returns its ID. */
  String inDocker(String name, String driver, String config) throws IOException {
    return engine.add(
        json(
            "Name: %s, Driver: %s, IPAM: {Driver: weft, Config: [{%s}]}"
                .formatted(name, driver, config)));
  }

  EngineNetwork listed(String name) {
    return engine.networks.values().stream()
        .map(EngineNetwork::new)
        .filter(n -> n.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  void removeInDocker(String name) throws IOException {
    String id = listed(name).id();
    engine.networks.remove(id);
    networks.deleted(id);
  }

  static JsonNode json(String fields) throws IOException {
    return new YAMLMapper().readTree("{" + fields + "}");
  }

  @Override
  public void close() throws IOException {
    claims.close();
    engine.close();
  }
}
