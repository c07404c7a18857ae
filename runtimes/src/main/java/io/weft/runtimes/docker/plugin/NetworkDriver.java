package io.weft.runtimes.docker.plugin;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.AttachmentOptions;
import io.weft.runtimes.docker.containers.Containers;
import io.weft.runtimes.docker.containers.HostsFiles;
import io.weft.runtimes.docker.containers.Releases;
import io.weft.runtimes.docker.containers.Sandboxes;
import io.weft.runtimes.docker.containers.StartingContainer;
import io.weft.runtimes.docker.engine.DockerOptions;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.NetworkOptions;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.networks.Bindings;
import io.weft.runtimes.docker.networks.NetworkController;
import io.weft.runtimes.docker.outbound.DefaultRoutes;
import io.weft.runtimes.docker.outbound.HostPorts;
import io.weft.runtimes.docker.outbound.RouterController;
import io.weft.vxlan.attach.EndpointInterface;
import io.weft.vxlan.desired.DeviceNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Docker's remote network driver protocol. */
public final class NetworkDriver {

  private static final int CONNECTED_ROUTE = 1;
  private static final List<String> ADDRESS_KEYS = List.of("Address", "AddressIPv6");

  private final ControlPlane control;
  private final Engine engine;
  private final Releases releases;
  private final NetworkController networks;
  private final Bindings bindings;
  private final IpamDriver ipam;
  private final Containers containers;
  private final Sandboxes sandboxes;
  private final HostsFiles hostsFiles;
  private final DefaultRoutes defaultRoutes;
  private final RouterController router;
  private final HostPorts ports;

  /** Each endpoint's options, which Docker passes to CreateEndpoint but not to Join. */
  private final Map<Owner, AttachmentOptions> attachments = new ConcurrentHashMap<>();

  public NetworkDriver(
      ControlPlane control,
      Releases releases,
      NetworkController networks,
      Bindings bindings,
      IpamDriver ipam,
      Containers containers,
      Sandboxes sandboxes,
      HostsFiles hostsFiles,
      RouterController router,
      DefaultRoutes defaultRoutes,
      HostPorts ports) {
    this.control = control;
    engine = releases.engine();
    this.releases = releases;
    this.networks = networks;
    this.bindings = bindings;
    this.ipam = ipam;
    this.containers = containers;
    this.sandboxes = sandboxes;
    this.hostsFiles = hostsFiles;
    this.router = router;
    this.defaultRoutes = defaultRoutes;
    this.ports = ports;
  }

  /**
   * Validates a CreateNetwork request, but creates nothing. {@link NetworkController} takes over
   * once the engine lists the network.
   */
  void createNetwork(JsonNode request) {
    JsonNode options = request.path("Options").path("com.docker.network.generic");
    var _ = NetworkOptions.parse(options);
    boolean internal = request.path("Options").path("com.docker.network.internal").asBoolean(false);
    options.forEachEntry((key, value) -> DockerOptions.check(key, value.asString(""), internal));
    JsonNode ipv4 = request.path("IPv4Data");
    if (ipv4.size() != 1 || request.path("IPv6Data").size() > 1) {
      throw new ApiException(
          ErrorKind.USAGE, "a network needs one IPv4 subnet and at most one IPv6 subnet");
    }
    if (!ipv4.path(0).path("AddressSpace").asString("").equals(EngineNetwork.DRIVER)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "Docker's own addresses are not unique across hosts; add --ipam-driver weft, or in Compose add 'ipam: {driver: weft}' next to 'driver: weft'");
    }
    for (JsonNode family : List.of(ipv4, request.path("IPv6Data"))) {
      for (JsonNode data : family) {
        checkGateway(data);
        ipam.checkOverlay(Pool.cidr(data.path("Pool").asString("")));
      }
    }
  }

  /** Accepts a custom gateway only next to an {@code ip_range}, where files routinely name one. */
  private void checkGateway(JsonNode data) {
    IpPrefix subnet = Pool.cidr(data.path("Pool").asString(""));
    String given = data.path("Gateway").asString("");
    if (!given.isEmpty()
        && !Pool.isUsualGateway(subnet, Pool.address(given))
        && !ipam.isNarrowed(subnet)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "the gateway cannot be %s, because each host is its own containers' gateway; remove --gateway, or 'gateway' in Compose"
              .formatted(Pool.address(given)));
    }
  }

  void deleteNetwork(JsonNode request) throws IOException {
    networks.deleted(id(request, "NetworkID"));
  }

  ObjectNode createEndpoint(JsonNode request) throws IOException {
    Owner owner = owner(request);
    String networkId = binding(owner.slot()).networkId();
    networks.requireSameKind(owner.slot());
    JsonNode given = request.path("Interface");
    List<InetAddress> ips =
        ADDRESS_KEYS.stream()
            .map(key -> given.path(key).asString(""))
            .filter(text -> !text.isEmpty())
            .map(text -> Pool.address(text).toInetAddress())
            .toList();
    List<LocalEndpoint> held =
        control.ownedBy(Owner.Kind.DOCKER_IPAM).stream()
            .filter(e -> e.record().networkId().equals(networkId))
            .toList();
    // On a repeated call the owner itself holds the addresses.
    List<Owner> allocations =
        ips.stream()
            .map(ip ->
                held.stream()
                    .filter(e -> e.record().ips().contains(ip))
                    .map(LocalEndpoint::owner)
                    .findFirst()
                    .orElse(owner))
            .toList();
    String macText = given.path("MacAddress").asString("");
    MacAddress mac = macText.isEmpty() ? null : unusedMac(macText, networkId, ips);
    AttachmentOptions options = AttachmentOptions.parse(request.path("Options"));

    String peer = DeviceNames.DOCKER_PEER + owner.id().substring(0, DeviceNames.ENDPOINT_DIGITS);
    LocalEndpoint created =
        ControlPlane.await(
            control.<LocalEndpoint>step(reply ->
                new EndpointRequest.Create(
                    owner,
                    allocations,
                    mac,
                    "",
                    peer,
                    new EndpointOptions(true, false, options.allowed()),
                    reply)));
    attachments.put(owner, options);
    ObjectNode response = Engine.JSON.createObjectNode();
    if (mac == null) { // Docker refuses a response that repeats what it gave
      response.putObject("Interface").put("MacAddress", created.record().mac().toString());
    }
    return response;
  }

  private Bindings.Binding binding(String dockerId) throws IOException {
    Bindings.Binding binding = bindings.all().get(dockerId);
    if (binding == null) {
      NetworkController.Survey survey = networks.bindAll();
      binding =
          Optional.ofNullable(bindings.all().get(dockerId))
              .orElseThrow(() -> survey.refusal(n -> n.id().equals(dockerId)));
    }
    return binding;
  }

  private MacAddress unusedMac(String text, String networkId, List<InetAddress> ips) {
    MacAddress mac = MacAddress.parse(text);
    if ((mac.octets()[0] & 1) != 0 || mac.equals(MacAddress.ZERO)) {
      throw new ApiException(
          ErrorKind.USAGE, mac + " is not a unicast MAC address; choose one that starts with 02");
    }
    // A failed host's containers may still run, and would then share the address.
    for (List<EndpointRecord> host : control.read(EndpointQueries::lastKnownEndpoints).values()) {
      for (EndpointRecord other : host) {
        if (other.networkId().equals(networkId)
            && other.mac().equals(mac)
            && !other.ips().equals(ips)) {
          throw new ApiException(
              ErrorKind.REFUSED,
              "MAC address %s is in use by '%s'; choose another, or run 'weft node remove' if its host is permanently lost"
                  .formatted(mac, other.name()));
        }
      }
    }
    return mac;
  }

  ObjectNode join(JsonNode request) throws IOException {
    Owner owner = owner(request);
    String netns = sandboxes.pathOf(request.required("SandboxKey").asString(""));
    String prefix = interfacePrefix(owner, netns);
    Optional<StartingContainer> container =
        containers.identify(owner, !request.at("/Options/com.docker.network.portmap").isEmpty());
    Optional<StartingContainer> stored = container.or(() -> containers.startingIn(Path.of(netns)));
    boolean prefersGateway =
        stored
            .filter(found -> found.prefersGateway(owner.slot(), bindings.all()::containsKey))
            .isPresent();
    List<IpAddress> nextHops =
        defaultRoutes.join(
            owner,
            request,
            container.flatMap(found -> containers.outrankedNetwork(found, owner.slot())),
            prefersGateway,
            // A runtime with its own stack copies the interfaces once, so the router must not lose
            // the race.
            stored.filter(StartingContainer::hasOwnStack).isPresent() && !engine.waitsForDriver());
    LocalEndpoint joined =
        sandboxes.join(
            owner,
            netns,
            container,
            stored.map(StartingContainer::limits).orElse(Map.of()),
            this::moved);
    ObjectNode response = Engine.JSON.createObjectNode();
    response.putObject("InterfaceName").put("SrcName", joined.ifName()).put("DstPrefix", prefix);
    nextHops.forEach(via -> response.put(via.isIpv6() ? "GatewayIPv6" : "Gateway", via.toString()));
    // Docker adds these before the container starts, but fails if another network has done so.
    if (!EndpointInterface.hasLanInterface(Path.of(joined.netns()))
        && control.ownedBy(Owner.Kind.DOCKER).stream()
            .noneMatch(
                e -> e.netns().equals(joined.netns()) && !e.owner().equals(joined.owner()))) {
      ArrayNode routes = response.putArray("StaticRoutes");
      for (IpPrefix destination : EndpointInterface.DISCOVERY_ROUTES) {
        routes
            .addObject()
            .put("Destination", destination.toString())
            .put("RouteType", CONNECTED_ROUTE);
      }
    }
    hostsFiles.joined(joined.owner());
    router.joined(joined);
    return response;
  }

  /** Runs on the sandbox's watcher, once Docker has moved the interface. */
  private void moved(LocalEndpoint endpoint) {
    hostsFiles.moved(endpoint.owner());
    if (!engine.waitsForDriver()) {
      router.awaitUplink(endpoint);
    }
  }

  void endpointInfo(JsonNode request) {
    hostsFiles.correct(owner(request));
    router.connected(owner(request));
    sandboxes.connected(owner(request));
  }

  /** Handles the first call of an engine. */
  void activate() {
    if (engine.release().isEmpty()) {
      router.engineStarting();
    }
  }

  private String interfacePrefix(Owner owner, String netns) throws IOException {
    return attachments
        .getOrDefault(owner, AttachmentOptions.NONE)
        .interfacePrefix(binding(owner.slot()).interfacePrefix(), Path.of(netns));
  }

  void programExternalConnectivity(JsonNode request) {
    ports.program(owner(request), request);
  }

  void revokeExternalConnectivity(JsonNode request) {
    ports.revoke(owner(request));
  }

  void leave(JsonNode request) {

    Optional<String> netns =
        control.endpoints(local -> local.of(owner(request))).map(LocalEndpoint::netns);
    hostsFiles.leaving(owner(request));
    sandboxes.leave(owner(request));
    netns.ifPresent(router::left);
    revokeExternalConnectivity(request); // Docker 29 omits that call after a live restore
  }

  void deleteEndpoint(JsonNode request) {
    attachments.remove(owner(request));
    releases.release(owner(request));
  }

  private static Owner owner(JsonNode request) {
    return new Owner(Owner.Kind.DOCKER, id(request, "EndpointID"), id(request, "NetworkID"));
  }

  private static String id(JsonNode request, String key) {
    String id = request.path(key).asString("");
    if (!id.matches("[0-9a-z]{12,64}")) {
      throw new ApiException(ErrorKind.USAGE, key + " is missing or is not a Docker ID");
    }
    return id;
  }
}
