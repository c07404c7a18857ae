package io.weft.runtimes.docker.containers;

import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.SharedName;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.NameServers;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A container's names and networks, as the resolver needs them.
 *
 * @param sandbox the path of its network namespace
 * @param endpoints in the order in which Docker searches them
 */
public record NamedContainer(
    String sandbox,
    String project,
    List<Endpoint> endpoints,
    List<InetAddress> servers,
    boolean netAdmin) {
  /** Docker's default network, which has no names. */
  private static final String DEFAULT_BRIDGE = "bridge";

  /** libnetwork's {@code Endpoint.Less}, with a Weft network ranked as a bridge would be. */
  private static final Comparator<Endpoint> PRECEDENCE =
      Comparator.comparing((Endpoint e) -> !e.isSwarm())
          .thenComparing(Endpoint::priority, Comparator.reverseOrder())
          .thenComparing(Endpoint::isInternal)
          .thenComparing(e -> e.isInternal() || e.addresses().size() == 1)
          .thenComparing(e -> e.network().name());

  record Endpoint(
      EngineNetwork network,
      List<InetAddress> addresses,
      int priority,
      List<String> names,
      Map<String, String> links) {
    boolean isSwarm() {
      return network.json().path("Scope").asString("").equals("swarm");
    }

    boolean isInternal() {
      return network.json().path("Internal").asBoolean(false);
    }
  }

  /** Parses a container's inspection. One that is stopped or gone has no endpoints. */
  static NamedContainer of(JsonNode details, List<EngineNetwork> networks) {
    String name = basename(details.path("Name").asString(""));
    return new NamedContainer(
        details.at("/NetworkSettings/SandboxKey").asString(""),
        details.at("/Config/Labels").path(SharedName.PROJECT_LABEL).asString(""),
        connected(details)
            .flatMap(settings -> find(networks, settings).map(n -> endpoint(name, n, settings)))
            .filter(endpoint -> !endpoint.network().name().equals(DEFAULT_BRIDGE))
            .sorted(PRECEDENCE)
            .toList(),
        NameServers.ofContainer(details),
        NetworkAccess.of(details).netAdmin());
  }

  /**
   * Predicts a starting container's inspection from its stored configuration. Empty unless the
   * endpoint is its only one, since the search order depends on addresses that are not assigned
   * yet.
   */
  static Optional<JsonNode> predict(
      JsonNode stored, String sandbox, String networkId, InetAddress address) {
    JsonNode details = stored.deepCopy();
    JsonNode networks = details.at("/NetworkSettings/Networks");
    if (details.at("/State/Running").asBoolean(true)
        || networks.size() != 1
        || !(networks.iterator().next() instanceof ObjectNode only)) {
      return Optional.empty();
    }
    only.put("NetworkID", networkId).put("IPAddress", address.getHostAddress());
    details.withObject("/NetworkSettings").put("SandboxKey", sandbox);
    return Optional.of(details);
  }

  /** Whether the list has all of an inspected container's networks. */
  static boolean isCovered(JsonNode details, List<EngineNetwork> networks) {
    return connected(details).allMatch(settings -> find(networks, settings).findAny().isPresent());
  }

  /** Each container's networks, by sandbox. */
  static Map<String, EngineSandbox> sandboxes(
      Collection<NamedContainer> containers, List<InetAddress> defaultServers) {
    Map<String, List<Attachment.Container>> membersByNetwork = new HashMap<>();
    Map<String, Map<String, String>> namesByNetwork = new HashMap<>();
    Map<String, EngineSandbox> bySandbox = new HashMap<>();
    for (NamedContainer container : containers) {
      List<Attachment> attachments = new ArrayList<>();
      for (Endpoint e : container.endpoints) {
        // A network's attachments share one map and list, which later containers add to.
        var names = namesByNetwork.computeIfAbsent(e.network().id(), _ -> new HashMap<>());
        e.names().forEach(name -> names.put(name, container.project));
        var members = membersByNetwork.computeIfAbsent(e.network().id(), _ -> new ArrayList<>());
        members.add(new Attachment.Container(e.names(), e.addresses()));
        attachments.add(
            new Attachment(
                lower(e.network().name()),
                e.addresses().getFirst(),
                e.links(),
                names,
                e.isSwarm(),
                e.isInternal(),
                members));
      }
      bySandbox.put(
          container.sandbox,
          new EngineSandbox(
              attachments,
              container.servers.isEmpty() ? defaultServers : container.servers,
              container.netAdmin));
    }
    return bySandbox;
  }

  private static Stream<JsonNode> connected(JsonNode details) {
    return details
        .at("/NetworkSettings/Networks")
        .valueStream()
        .filter(settings -> !addresses(settings).isEmpty());
  }

  private static Stream<EngineNetwork> find(List<EngineNetwork> networks, JsonNode settings) {
    return networks.stream().filter(n -> n.id().equals(settings.path("NetworkID").asString("")));
  }

  private static List<InetAddress> addresses(JsonNode settings) {
    return Stream.of("IPAddress", "GlobalIPv6Address")
        .map(key -> settings.path(key).asString(""))
        .filter(text -> !text.isEmpty())
        .map(InetAddress::ofLiteral)
        .toList();
  }

  private static Endpoint endpoint(String name, EngineNetwork network, JsonNode settings) {
    List<String> names = new ArrayList<>(List.of(lower(name)));
    for (String key : List.of("Aliases", "DNSNames")) {
      settings.path(key).forEach(alias -> names.add(lower(alias.asString(""))));
    }
    Map<String, String> links = new HashMap<>();
    for (JsonNode link : settings.path("Links")) { // TARGET, TARGET:ALIAS or /TARGET:/OWNER/ALIAS
      List<String> parts = List.of(lower(link.asString("")).split(":", -1));
      links.put(basename(parts.getLast()), basename(parts.getFirst()));
    }
    List<InetAddress> ips = addresses(settings);
    return new Endpoint(network, ips, settings.path("GwPriority").asInt(0), names, links);
  }

  private static String basename(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
