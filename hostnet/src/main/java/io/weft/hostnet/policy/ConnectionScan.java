package io.weft.hostnet.policy;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** One background walk of conntrack, which finds who is connected to granted addresses. */
final class ConnectionScan {
  // From enum tcp_conntrack.
  private static final int SYN_RECV = 2;
  private static final int CLOSE_WAIT = 5;

  private record Client(IpAddress source, boolean open) {}

  private final Map<InetAddress, Set<Client>> clients = new HashMap<>();
  final CompletableFuture<Void> done;

  ConnectionScan(Conntrack conntrack, Set<InetAddress> destinations) {
    done =
        conntrack.scan(entry -> {
          InetAddress destination = entry.translatedDestination().ip();
          if (destinations.contains(destination)) {
            boolean open =
                entry.protocol() != Protocols.TCP
                    || (entry.tcpState() >= SYN_RECV && entry.tcpState() <= CLOSE_WAIT);
            clients
                .computeIfAbsent(destination, _ -> new HashSet<>())
                .add(new Client(IpAddress.of(entry.source().ip()), open));
          }
        });
  }

  /** Tests whether one of the sources has a connection to an address. Valid once it is done. */
  Predicate<InetAddress> from(List<IpPrefix> sources, boolean onlyOpen) {
    return destination ->
        clients.getOrDefault(destination, Set.of()).stream()
            .filter(client -> client.open() || !onlyOpen)
            .anyMatch(client -> sources.stream().anyMatch(own -> own.contains(client.source())));
  }
}
