package io.weft.runtimes.cni;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.control.CoreClient;
import io.weft.node.control.EndpointIds;
import io.weft.node.control.Gateways;
import io.weft.node.dns.DnsService;
import io.weft.node.runtime.DroppedAliases;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.EndpointMac;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Attaches and releases the containers of both plugins. */
record Containers(
    CoreClient calls,
    DnsService dns,
    SavedLabels saved,
    PodmanHosts hosts,
    DroppedAliases aliases) {
  static final String NAMESERVER = "127.0.0.11";

  /**
   * A runtime's request to attach a container; {@code ips} are addresses, with or without a prefix
   * length.
   */
  record Request(
      Owner owner,
      Network network,
      String netns,
      Metadata metadata,
      PodmanSpec podman,
      List<String> ips,
      String mac,
      boolean resolver,
      boolean defaultRoute,
      List<PortMapping> ports) {}

  /** An attached container, and the next hops of its default routes. */
  record Attached(EndpointRecord record, List<IpPrefix> addresses, List<InetAddress> routers) {
    Optional<String> router(IpPrefix address) {
      return routers.stream()
          .map(IpAddress::of)
          .filter(ip -> ip.isIpv6() == address.isIpv6())
          .map(IpAddress::toString)
          .findFirst();
    }
  }

  Attached attach(Request request) {

    Owner owner = request.owner();
    List<IpAddress> ips = wanted(request.ips());
    checkMac(request, ips);

    withNamespace(request.netns(), _ -> true);
    if (find(owner).isPresent()) {
      checkInterfaceIsFree(request);
      release(owner, true); // a restarted container whose removal was lost
    }
    try {
      return create(request, ips);
    } catch (ApiException e) {
      checkInterfaceIsFree(request); // to report the specific code
      throw e;
    }
  }

  /**
   * Applies what podman tells about a container only after its start. Returns false to be retried.
   */
  boolean describe(Owner owner, Podman podman) {
    LocalEndpoint endpoint = find(owner).orElse(null);
    if (endpoint == null) {
      return true;
    }
    JsonNode details = PodmanSpec.inspect(podman, owner.id());
    if (details.isObject()) {
      hosts.update(endpoint.netns(), PodmanSpec.settings(details));
    }
    PodmanSpec spec = PodmanSpec.started(podman, details);
    saved.replace(endpoint, spec);
    return !spec.error().startsWith("no response"); // a pod is locked while its init containers run
  }

  private static void checkInterfaceIsFree(Request request) {
    String name = request.owner().slot();
    if (inside(request.netns(), kernel -> kernel.link(name)).isPresent()) {
      throw new PluginException(
          Code.INVALID_ENVIRONMENT,
          "the container already has an interface %s; remove it or choose another CNI_IFNAME"
              .formatted(name));
    }
  }

  private Attached create(Request request, List<IpAddress> ips) {
    Network network = request.network();
    boolean routed = request.defaultRoute() && network.kind() == NetworkKind.OVERLAY;
    Gateways gateways = new Gateways(calls);
    if (routed) {
      var _ = gateways.change(network, role -> role.withDefaultRoute(true));
    }
    PodmanLabels labels = PodmanLabels.of(request.podman(), request.metadata().labels());
    EndpointRecord record =
        saved.fit(labels, network.name(), fitting -> order(request, ips, routed, fitting));
    if (request.podman().provisional()
        || !labels.error().isEmpty()
        || !record.labels().equals(labels.all())) {
      saved.save(record, labels);
    }
    aliases.update(request.owner(), request.metadata());
    if (request.resolver()) {
      dns.serveNow(request.netns());
    }
    hosts.add(request.netns(), request.podman().hosts());
    // Read last, since the gateway moves if the container asks for its address.
    List<InetAddress> routers =
        gateways.of(network).filter(_ -> routed).map(EndpointRecord::ips).orElse(List.of());
    return new Attached(record, network.interfaceAddresses(record.ips()), routers);
  }

  private EndpointRecord order(
      Request request, List<IpAddress> ips, boolean routed, SortedMap<String, String> labels) {
    String id = EndpointIds.next();
    Metadata given = request.metadata();
    Metadata fitted =
        MetadataBudget.fit(id, given, NetworkPolicies.NONE, 0); // drops names that DNS cannot serve
    AttachOrder order =
        new AttachOrder(
            id,
            request.network().name(),
            request.netns(),
            request.owner().slot(),
            ips.isEmpty() ? null : ips.getFirst().toString(),
            fitted.name(),
            labels,
            fitted.aliases(),
            request.owner(),
            // As with podman's bridge driver, an internal network publishes nothing.
            new EndpointOptions(
                request.resolver(), routed, List.of(), routed ? request.ports() : List.of()),
            ips.size() > 1 ? ips.getLast() : null);
    return calls.<LocalEndpoint>await(reply -> new HostInput.Attach(order, reply)).record();
  }

  /** Parses the requested addresses, IPv4 first. podman may list an address twice. */
  private static List<IpAddress> wanted(List<String> texts) {
    List<IpAddress> ips;
    try {
      ips =
          texts.stream()
              .map(text -> IpAddress.parse(text.split("/", -1)[0]))
              .distinct()
              .sorted(Comparator.comparing(IpAddress::isIpv6))
              .toList();
    } catch (IllegalArgumentException e) {
      throw new PluginException(Code.INVALID_CONFIG, "ips: " + e.getMessage());
    }
    if (ips.stream().map(IpAddress::isIpv6).distinct().count() < ips.size()) {
      throw new PluginException(
          Code.UNSUPPORTED_FIELD,
          "unsupported ips %s: request at most one address of each family"
              .formatted(InputText.excerpt(texts.toString())));
    }
    return ips;
  }

  /**
   * Refuses a MAC other than the one derived from the IP address. On a reload or restore, podman
   * requests the MAC and the addresses that the container had.
   */
  private static void checkMac(Request request, List<IpAddress> ips) {
    String derived =
        ips.isEmpty() ? "" : EndpointMac.of(request.network().id(), ips.getFirst()).toString();
    if (!request.mac().isEmpty() && !request.mac().equalsIgnoreCase(derived)) {
      throw new PluginException(
          Code.UNSUPPORTED_FIELD,
          "unsupported mac %s: Weft derives the MAC from the IP address; omit it"
              .formatted(InputText.excerpt(request.mac())));
    }
  }

  Optional<LocalEndpoint> find(Owner owner) {
    return calls.endpoints(core -> core.lifecycle().of(owner));
  }

  /**
   * Releases a container's endpoint. A reserved address outlasts a shutdown, since the next boot
   * may have no quorum.
   */
  void release(Owner owner, boolean orphaned) {
    boolean reserved = calls.endpoints(core -> core.lifecycle().hasReservedAddress(owner));
    if (reserved && HostShutdown.isUnderWay()) {
      calls.<Boolean>await(reply -> new LocalEndpoints.KeepReserved(owner, reply));
    }
    calls.<Boolean>await(
        reply -> new HostInput.EndpointStep(new EndpointRequest.Release(owner, orphaned, reply)));
  }

  static <T> T inside(String netns, Function<Kernel, T> read) {
    return withNamespace(
        netns,
        target -> {
          try (Kernel kernel = LinuxKernel.open(target)) {
            return read.apply(kernel);
          }
        });
  }

  private static <T> T withNamespace(String netns, Function<NetworkNamespace, T> use) {
    try (NetworkNamespace host = NetworkNamespace.current();
        NetworkNamespace target = NetworkNamespace.open(Path.of(netns))) {
      if (host.sameAs(target)) {
        throw new PluginException(
            Code.INVALID_ENVIRONMENT, "CNI_NETNS is the host's namespace; pass the container's");
      }
      return use.apply(target);
    } catch (LibcException e) {
      throw new PluginException(
          e.errno() == Errno.ENOENT ? Code.UNKNOWN_CONTAINER : Code.INVALID_ENVIRONMENT,
          "CNI_NETNS %s is not a network namespace that the agent can open: %s"
              .formatted(InputText.excerpt(netns), e.getMessage()));
    }
  }
}
