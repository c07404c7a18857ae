package io.weft.runtimes.docker.plugin;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.runtimes.docker.agent.LocalControlPlane;
import io.weft.runtimes.docker.containers.ClaimTracker;
import io.weft.runtimes.docker.containers.EngineFollower;
import io.weft.runtimes.docker.containers.ImageLabels;
import io.weft.runtimes.docker.containers.Inspector;
import io.weft.runtimes.docker.containers.Releases;
import io.weft.runtimes.docker.containers.ReturningContainers;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.FakeEngine;
import io.weft.runtimes.docker.networks.AutomaticSubnets;
import io.weft.runtimes.docker.networks.Bindings;
import io.weft.runtimes.docker.networks.NetworkController;
import io.weft.vxlan.desired.NatFamilies;
import java.io.IOException;
import java.nio.file.Path;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** The IPAM driver and the network controller, between a fake engine and a real registry. */
public final class DriverRig implements AutoCloseable {
  public final LocalControlPlane control;
  public final FakeEngine engine;
  public final Bindings bindings;
  public final AutomaticSubnets subnets;
  public final NetworkController networks;
  public final IpamDriver ipam;
  public final ClaimTracker claims;
  public final EngineFollower follower;
  public final Releases releases;

  public DriverRig(Path directory) throws IOException {
    this(directory, new LocalControlPlane());
  }

  DriverRig(Path directory, LocalControlPlane control) throws IOException {
    this.control = control;
    Path socket = directory.resolve("engine");
    engine = new FakeEngine(socket);
    Engine client = new Engine(socket, socket.resolveSibling("weft.sock"));
    bindings = new Bindings(directory.resolve("bindings"));
    subnets = new AutomaticSubnets(control, bindings);
    networks = new NetworkController(control, client, bindings, subnets, directory.resolve("down"));
    claims = new ClaimTracker(control, bindings);
    follower =
        new EngineFollower(
            client,
            new Inspector(
                client,
                new ImageLabels(client, directory.resolve("images")),
                () -> NatFamilies.ALL,
                () -> true,
                id -> bindings.all().containsKey(id),
                (_, _) -> {}),
            claims,
            () -> {});
    releases = new Releases(control, client, claims);
    ipam =
        new IpamDriver(
            control,
            releases,
            networks,
            bindings,
            subnets,
            new ReturningContainers(control, client, follower, claims, () -> true));
  }

  public static NetworkCommands.CreateNetwork createNetwork(String name, String subnet) {
    return new NetworkCommands.CreateNetwork(name, IpPrefix.parseSubnet(subnet), null, 0, 0, 0);
  }

  /** Lists a user's network with Weft's IPAM driver in the engine, and returns its ID. */
  public String inDocker(String name, String driver, String config) throws IOException {
    return engine.add(
        json(
            "Name: %s, Driver: %s, IPAM: {Driver: weft, Config: [{%s}]}"
                .formatted(name, driver, config)));
  }

  public EngineNetwork listed(String name) {
    return engine.networks.values().stream()
        .map(EngineNetwork::new)
        .filter(n -> n.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  public void removeInDocker(String name) throws IOException {
    String id = listed(name).id();
    engine.networks.remove(id);
    networks.deleted(id);
  }

  public static JsonNode json(String fields) throws IOException {
    return new YAMLMapper().readTree("{" + fields + "}");
  }

  @Override
  public void close() throws IOException {
    follower.close();
    engine.close();
  }
}
