package io.weft.node.dns.upstream;

import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.Zone;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the servers of a Docker container under an egress policy. Docker's resolver queries most
 * servers from the container's namespace, where the policy applies.
 *
 * @param zone the container's Weft networks
 */
public record DockerUpstreams(EngineSandbox sandbox, Zone zone, List<InetAddress> hostServers) {
  /**
   * The servers of a container without domain rules. Docker's resolver still queries those that it
   * can reach.
   */
  public List<Upstream> filtered(EgressRules rules) {
    boolean swarm = sandbox.attachments().stream().anyMatch(Attachment::swarm);
    boolean custom = !sandbox.servers().isEmpty();
    List<InetAddress> servers = custom ? sandbox.servers() : hostServers;
    if (swarm || servers.isEmpty() || isInternal()) {
      return List.of(Upstream.ENGINE);
    }
    return servers.stream()
        .map(server ->
            rules.reaches(server)
                    || (custom
                        && (isItself(server) || zone.contains(server) || isNeighbour(server)))
                ? Upstream.ENGINE
                : Upstream.fromHost(server))
        .distinct()
        .toList();
  }

  /** Servers whose answers the container cannot forge; null if it may resolve no outside name. */
  public @Nullable List<Upstream> trusted() {
    List<Upstream> chosen =
        sandbox.servers().stream()
            .filter(server -> !isForgeable(server))
            .filter(server -> !isInternal() || zone.contains(server) || isNeighbour(server))
            // The host has no route into a Weft network.
            .map(server ->
                zone.contains(server) ? Upstream.fromInside(server) : Upstream.fromHost(server))
            .toList();
    if (!chosen.isEmpty()) {
      return chosen;
    }
    return isInternal() ? null : hostServers.stream().map(Upstream::fromHost).toList();
  }

  /**
   * The container's servers whose answers it cannot forge even without {@code EngineGuard}. A
   * server in an advertised subnet counts only under an enforced rule, when the host queries it
   * anyway.
   */
  public Verifiers verifiers(boolean enforced) {
    List<InetAddress> custom = sandbox.servers();
    List<Upstream> trusted = trusted();
    if (trusted == null || (!custom.isEmpty() && custom.stream().allMatch(this::isForgeable))) {
      return Verifiers.NONE;
    }
    List<Upstream> fromHost =
        trusted.stream()
            .filter(server -> !server.inside())
            .filter(server ->
                enforced || custom.isEmpty() || !zone.routes(server.server().getAddress()))
            .toList();
    return new Verifiers(
        fromHost,
        !sandbox.attachments().isEmpty()
            && !sandbox.netAdmin()
            && (custom.isEmpty() || custom.size() == fromHost.size()));
  }

  /**
   * Whether the container could forge this server's answers. {@code EngineGuard} protects the
   * answers that arrive over a Weft network, except from NET_ADMIN.
   */
  public boolean isForgeable(InetAddress server) {
    return isItself(server) || (sandbox.netAdmin() && zone.contains(server));
  }

  private boolean isItself(InetAddress server) {
    return server.isLoopbackAddress()
        || server.isAnyLocalAddress()
        || sandbox.attachments().stream()
            .anyMatch(a -> hasContainer(a, List.of(server, a.address())));
  }

  private boolean isNeighbour(InetAddress server) {
    return sandbox.attachments().stream().anyMatch(a -> hasContainer(a, List.of(server)));
  }

  private static boolean hasContainer(Attachment network, List<InetAddress> addresses) {
    return network.containers().stream().anyMatch(c -> c.addresses().containsAll(addresses));
  }

  public boolean isInternal() {
    return sandbox.attachments().isEmpty()
        ? zone.isInternal()
        : sandbox.attachments().stream().allMatch(Attachment::internal);
  }
}
