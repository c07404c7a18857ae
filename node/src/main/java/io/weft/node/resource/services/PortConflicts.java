package io.weft.node.resource.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.TreeMultimap;
import io.weft.gossip.MemberState;
import io.weft.hostnet.service.Listener;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.node.services.SocketTable;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.security.identity.NodeId;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the published ports on which a program or container listens. */
public record PortConflicts(CoreClient calls) {
  private static final int MAX_CALLS = 32;
  private static final int MAX_PORTS_PER_CALL = 1_000;
  private static final int TIMEOUT_SECONDS = 5;

  /** Starts responding to peers. A request has one port a line, and so has its response. */
  public void listen() {
    calls.put(
        new RpcController.Serve(
            RpcTopic.PORT_USE,
            request ->
                Thread.startVirtualThread(() ->
                    calls.put(new RpcController.Respond(request, serve(request.payload()))))));
  }

  /** The warnings for this host. */
  public List<Problem> problems() {
    List<Service> publishing =
        calls.services(ServiceQueries::balancedServices).stream()
            .filter(service -> service.isBalanced() && service.balancing().publishes())
            .toList();
    List<Listener> held = publishing.isEmpty() ? List.of() : SocketTable.listeners();
    String remedy = "move one of them to another port; 'ss -lntup' shows the program";
    List<Problem> problems = new ArrayList<>();
    for (Service service : publishing) {
      ports(service.spec())
          .filter(port -> isTaken(port, held))
          .map(port ->
              "service '%s' leaves %s to a container or program on this host"
                  .formatted(service.name(), port))
          .forEach(message -> problems.add(Problem.warn("port-conflict", message, remedy)));
    }
    return problems;
  }

  /** Throws if a host that responds has a listener on a port that no service publishes yet. */
  public void requireFree(List<CreateService> services) {
    Set<Listener> published =
        calls.registry(RegistryView::services).stream()
            .flatMap(known -> ports(known.spec()))
            .collect(Collectors.toSet());
    Map<Listener, CreateService> added = new LinkedHashMap<>();
    services.forEach(service -> ports(service.spec()).forEach(port -> added.put(port, service)));
    added.keySet().removeIf(published::contains);
    if (added.isEmpty()) {
      return;
    }
    NodeId self = calls.self().id();
    Set<NodeId> alive =
        calls.members().stream()
            .filter(member -> member.state() == MemberState.ALIVE)
            .map(member -> member.id())
            .collect(Collectors.toSet());
    TreeMultimap<String, String> conflicts = TreeMultimap.create();
    calls.registry(RegistryView::hosts).stream()
        .filter(host -> host.id().equals(self) || alive.contains(host.id()))
        .gather(Gatherers.mapConcurrent(MAX_CALLS, host -> conflicts(host, self, added)))
        .flatMap(List::stream)
        .forEach(conflict -> conflicts.put(conflict.getKey(), conflict.getValue()));
    if (!conflicts.isEmpty()) {
      var first = conflicts.asMap().firstEntry();
      throw new ApiException(
          ErrorKind.REFUSED,
          "service '%s' cannot publish a port on which a program listens: %s; choose another port, or stop the program ('ss -lntup' shows it)"
              .formatted(first.getKey(), String.join(", ", first.getValue())));
    }
  }

  /** Each of the host's conflicts, by the name of its service. */
  private List<Map.Entry<String, String>> conflicts(
      Host host, NodeId self, Map<Listener, CreateService> added) {
    return added.entrySet().stream()
        .filter(port -> host.grant().scope().allowsNetwork(port.getValue().network()))
        .gather(Gatherers.windowFixed(MAX_PORTS_PER_CALL))
        .flatMap(ports -> taken(host, self, ports))
        .map(p -> Map.entry(p.getValue().name(), p.getKey() + " on host " + host.name()))
        .toList();
  }

  private <T> Stream<Map.Entry<Listener, T>> taken(
      Host host, NodeId self, List<Map.Entry<Listener, T>> ports) {
    byte[] request = encode(ports.stream().map(Map.Entry::getKey));
    byte[] response =
        host.id().equals(self)
            ? serve(request)
            : calls
                .<byte[]>ask(r -> new RpcController.Call(host.id(), RpcTopic.PORT_USE, request, r))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(_ -> new byte[0])
                .join();
    List<String> taken = new String(response, UTF_8).lines().toList();
    return ports.stream().filter(port -> taken.contains(port.getKey().toString()));
  }

  private static byte[] serve(byte[] request) {
    List<Listener> held = SocketTable.listeners();
    return encode(
        new String(request, UTF_8)
            .lines()
            .flatMap(line -> ServicePort.parse(List.of("1/tcp", "1/udp"), List.of(line)).stream())
            .flatMap(PortConflicts::listeners)
            .filter(port -> isTaken(port, held)));
  }

  private static byte[] encode(Stream<Listener> ports) {
    return ports.map(Listener::toString).collect(Collectors.joining("\n")).getBytes(UTF_8);
  }

  private static Stream<Listener> ports(@Nullable ServiceSpec spec) {
    return spec == null ? Stream.empty() : spec.ports().stream().flatMap(PortConflicts::listeners);
  }

  private static Stream<Listener> listeners(ServicePort port) {
    return port.published().stream().map(at -> new Listener(port.protocol(), at));
  }

  private static boolean isTaken(Listener port, List<Listener> held) {
    return held.stream().anyMatch(port::overlaps)
        && port.port().boundTo().map(PortConflicts::isOwn).orElse(true);
  }

  private static boolean isOwn(IpAddress ip) {
    try {
      return ip.toInetAddress().isLoopbackAddress()
          || NetworkInterface.getByInetAddress(ip.toInetAddress()) != null;
    } catch (SocketException _) {
      return true;
    }
  }
}
