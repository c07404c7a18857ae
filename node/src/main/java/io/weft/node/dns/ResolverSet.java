package io.weft.node.dns;

import io.weft.node.dns.DnsState.Client;
import io.weft.overlay.dns.Zone;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the running resolvers with a {@link DnsState}. Namespaces are identified by inode,
 * because several paths can lead to one namespace and a path can be reused. Not thread-safe.
 */
final class ResolverSet {
  private static final Logger LOG = LoggerFactory.getLogger(ResolverSet.class);

  private final DnsLoop loop;
  private final Path resolvConf;
  private final Consumer<Resolver> retire;
  private final Map<Inode, Running> running = new HashMap<>();
  private final long nsfsDevice = Inode.of("/proc/self/ns/net").orElseThrow().device();
  private Map<String, String> failures = Map.of();
  private DnsState indexed = DnsState.UNUSED;
  private Zone zone = Zone.EMPTY;

  private record Running(Resolver resolver, boolean docker, List<Client> clients) {}

  private record Inode(long device, long number) {
    static Optional<Inode> of(String path) {
      try {
        Map<String, Object> stat = Files.readAttributes(Path.of(path), "unix:dev,ino");
        return stat.get("dev") instanceof Long device && stat.get("ino") instanceof Long number
            ? Optional.of(new Inode(device, number))
            : Optional.empty();
      } catch (IOException e) {
        return Optional.empty();
      }
    }
  }

  /** Passes obsolete resolvers to {@code retire}, which must close them. */
  ResolverSet(DnsLoop loop, Path resolvConf, Consumer<Resolver> retire) {
    this.loop = loop;
    this.resolvConf = resolvConf;
    this.retire = retire;
  }

  void reconcile(DnsState state) {
    if (!state.equals(indexed)) {
      zone = zone.rebuild(state.networks(), state.endpointsByHost());
    }
    indexed = state;
    Map<Inode, List<Client>> wanted = new HashMap<>();
    for (Client client : state.clients()) {
      // Docker's sandbox path is an ordinary file until the namespace is mounted on it.
      Inode.of(client.netns())
          .filter(inode -> inode.device() == nsfsDevice)
          .ifPresent(inode -> wanted.computeIfAbsent(inode, _ -> new ArrayList<>()).add(client));
    }
    wanted.values().removeIf(clients -> clients.stream().noneMatch(Client::dns));
    List.copyOf(running.keySet()).stream()
        .filter(inode -> !wanted.containsKey(inode))
        .forEach(this::stop);

    boolean attached = state.clients().stream().anyMatch(c -> c.dns() && !c.docker());
    List<InetSocketAddress> hostServers = attached ? ResolvConf.nameservers(resolvConf) : List.of();
    Map<String, String> failed = new HashMap<>();
    wanted.forEach(
        (inode, clients) -> {
          try {
            serve(inode, clients, hostServers);
          } catch (RuntimeException e) {
            stop(inode);
            String netns = clients.getFirst().netns();
            String cause = String.valueOf(e.getMessage());
            clients.forEach(client -> failed.put(client.netns(), cause));
            if (!cause.equals(failures.get(netns))) {
              LOG.warn("event=dns-unavailable netns=\"{}\" cause=\"{}\"", netns, cause);
            }
          }
        });
    failures = failed;
  }

  /** Whether a resolver is running in the namespace at this path. */
  boolean serves(String netns) {
    return Inode.of(netns).filter(running::containsKey).isPresent();
  }

  private void serve(Inode inode, List<Client> claimed, List<InetSocketAddress> hostServers) {
    Running old = running.get(inode);
    List<Client> clients =
        claimed.stream()
            .filter(
                c -> c.docker() || (old != null && old.clients().contains(c)) || isInside(c, inode))
            .toList();
    if (clients.stream().noneMatch(Client::dns)) {
      stop(inode);
      return;
    }
    boolean docker = clients.stream().anyMatch(Client::docker);
    Zone visible = zone.restrictTo(Set.copyOf(clients.stream().map(Client::networkId).toList()));
    Responder.Scope scope =
        docker
            ? new Responder.Scope(visible, List.of(Resolver.ADDRESS))
            : new Responder.Scope(visible, visible.isInternal() ? null : hostServers);
    Resolver resolver;
    if (old != null && old.docker() == docker) {
      resolver = old.resolver();
      resolver.update(scope);
    } else {
      stop(inode);
      resolver = new Resolver(loop, open(clients.getFirst(), inode), docker, scope);
      LOG.debug("event=dns-started netns=\"{}\"", clients.getFirst().netns());
    }
    running.put(inode, new Running(resolver, docker, clients));
  }

  private void stop(Inode inode) {
    Running old = running.remove(inode);
    if (old != null) {
      retire.accept(old.resolver());
    }
  }

  /**
   * Detects a reused path by the absence of the endpoint's interface. Docker endpoints are exempt:
   * their paths are random, and their interfaces arrive after the resolver must be up.
   */
  private static boolean isInside(Client client, Inode inode) {
    try (NetworkNamespace namespace = open(client, inode);
        Kernel kernel = LinuxKernel.open(namespace)) {
      return kernel.links().stream().anyMatch(link -> client.mac().equals(link.mac()));
    }
  }

  private static NetworkNamespace open(Client client, Inode expected) {
    NetworkNamespace namespace = NetworkNamespace.open(Path.of(client.netns()));
    if (!Inode.of("/proc/self/fd/" + namespace.fd()).equals(Optional.of(expected))) {
      namespace.close();
      throw new IllegalStateException("the path now leads to another namespace");
    }
    return namespace;
  }
}
