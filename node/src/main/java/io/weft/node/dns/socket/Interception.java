package io.weft.node.dns.socket;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.overlay.dns.EgressRules;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PortRange;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Redirects a namespace's plain DNS to its resolver if no rule allows the outside server that it is
 * meant for. Build steps and nested containers cannot reach 127.0.0.11, so their engines give them
 * a public server. The host's filter still drops whatever escapes this table. It also redirects the
 * queries for podman's resolver, which does not know Weft's names. Thread-safe.
 *
 * <p>Forwarded packets cannot be delivered to a loopback address, so the sockets are bound to the
 * wildcard address, and the table closes them to all but redirected queries. Conntrack zones serve
 * the same purpose as in {@link QueryRedirect}.
 */
final class Interception implements AutoCloseable {
  private static final int BEFORE_CONNTRACK = -300;

  /**
   * A priority after other DNAT rules, since a nested engine or kube-proxy may translate the
   * address to a server of its own.
   */
  private static final int AFTER_OTHER_DNAT = -90;

  private static final int PORT = Resolver.ADDRESS.getPort();
  private static final List<PortRange.Protocol> PROTOCOLS =
      List.of(PortRange.Protocol.UDP, PortRange.Protocol.TCP);
  private static final List<Boolean> FAMILIES = List.of(false, true);

  /**
   * Which queries to redirect.
   *
   * @param uplinks name prefixes of the interfaces that lead out of the namespace
   * @param neighbours the addresses behind the uplinks that are not outside
   * @param resolvers the servers whose queries are redirected whatever the rules
   */
  record Plan(
      EgressRules rules,
      List<String> uplinks,
      List<IpPrefix> neighbours,
      List<InetAddress> resolvers) {}

  /** An address whose port 53 a domain rule has opened. */
  private record Server(PortRange.Protocol protocol, String name, InetAddress address) {
    boolean isOpen(EgressRules rules) {
      return rules.opensServer(protocol, name, address);
    }

    SetElement element() {
      return SetElement.of(
          serverSet(protocol, address instanceof Inet6Address).name(), address.getAddress());
    }
  }

  private final LinuxNftables nftables;
  private final TableReconciler reconciler;
  private final int udpPort;
  private final int tcpPort;
  private final int priority;
  private final SetContents elements = new SetContents();
  private final Set<Server> servers = new HashSet<>();

  /** The servers that the kernel is known to exempt. */
  private volatile Set<Server> committed = Set.of();

  private final Deque<Server> oldestFirst = new ArrayDeque<>();
  private volatile Plan plan =
      new Plan(new EgressRules(List.of()), List.of(), List.of(), List.of());
  private boolean closed;

  Interception(NetworkNamespace namespace, int udpPort, int tcpPort, boolean standby) {
    this.udpPort = udpPort;
    this.tcpPort = tcpPort;
    priority = standby ? -1 : 0;
    nftables = new LinuxNftables(namespace::run, false);
    reconciler = new TableReconciler(nftables, Table.inet("weft-dns-outside-" + udpPort), true);
  }

  synchronized void apply(Plan next) {
    plan = next;
    oldestFirst.stream().filter(server -> !server.isOpen(next.rules())).forEach(this::forget);
    oldestFirst.retainAll(servers);
    commit();
  }

  /** Stops redirecting new queries. */
  synchronized void drain() {
    apply(new Plan(plan.rules(), List.of(), List.of(), List.of()));
  }

  /** Exempts the addresses whose port 53 a rule for the name opens. Does not block. */
  CompletableFuture<Void> exempt(String name, List<InetAddress> addresses) {
    List<Server> added = new ArrayList<>();
    for (PortRange.Protocol protocol : PROTOCOLS) {
      addresses.forEach(address -> added.add(new Server(protocol, name, address)));
    }
    added.removeIf(server -> committed.contains(server) || !server.isOpen(plan.rules()));
    return added.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(() -> add(added));
  }

  private synchronized void add(List<Server> added) {
    for (Server server : added) {
      if (server.isOpen(plan.rules()) && servers.add(server)) {
        oldestFirst.add(server);
        elements.add(server.element());
      }
    }
    while (servers.size() > PROTOCOLS.size() * DomainGrants.MAX_PER_ENDPOINT) {
      forget(oldestFirst.remove());
    }
    commit();
  }

  private void forget(Server server) {
    servers.remove(server);
    elements.remove(server.element());
  }

  private void commit() {
    if (!closed) {
      committed = Set.of();
      reconciler.apply(plan, this::render, elements);
      committed = Set.copyOf(servers);
    }
  }

  private void render(Ruleset table) {
    table.chain("input", TableChange.INPUT, 0);
    table.chain("local-zone", TableChange.OUTPUT, BEFORE_CONNTRACK + priority);
    table.chain("nested-zone", TableChange.PREROUTING, BEFORE_CONNTRACK + priority);
    table.natChain("local-nat", TableChange.OUTPUT, AFTER_OTHER_DNAT + priority);
    table.natChain("nested-nat", TableChange.PREROUTING, AFTER_OTHER_DNAT + priority);
    for (String uplink : plan.uplinks()) {
      table.rule("nested-zone").inByName(uplink).accept();
      table.rule("nested-nat").inByName(uplink).accept();
    }
    for (PortRange.Protocol protocol : PROTOCOLS) {
      int port = protocol == PortRange.Protocol.UDP ? udpPort : tcpPort;
      int zone = protocol == PortRange.Protocol.UDP ? port : QueryRedirect.TCP_ZONE;
      toPort(table.rule("input"), protocol, port).afterDnat().accept();
      toPort(table.rule("input"), protocol, port).drop();
      for (InetAddress resolver : plan.resolvers()) {
        toPort(table.rule("local-zone").to(resolver), protocol, PORT)
            .setOriginalConntrackZone(zone)
            .accept();
        toPort(table.rule("local-nat").to(resolver), protocol, PORT)
            .nat()
            .toSenderPort(resolver instanceof Inet6Address, port);
      }
      for (String base : List.of("local-zone", "nested-zone")) {
        table.rule(select(table, base, protocol)).setOriginalConntrackZone(zone).accept();
      }
      table.rule(select(table, "nested-nat", protocol)).protocol(protocol.number()).redirect(port);
      String local = select(table, "local-nat", protocol);
      for (boolean ipv6 : FAMILIES) {
        // Not to 127.0.0.1: a wildcard socket responds to a local address from that same address.
        table.rule(local).family(ipv6).protocol(protocol.number()).nat().toSenderPort(ipv6, port);
      }
    }
  }

  /** Adds a chain whose end only the queries to redirect reach, and returns its name. */
  private String select(Ruleset table, String base, PortRange.Protocol protocol) {
    String chain = base + "-" + protocol.number();
    for (String uplink : plan.uplinks()) {
      RuleWriter query = toPort(table.rule(base), protocol, PORT);
      (base.startsWith("local") ? query.outByName(uplink) : query.routedByName(uplink)).jump(chain);
    }
    table.rule(chain).toHost().accept();
    plan.neighbours().forEach(prefix -> table.rule(chain).to(prefix).accept());
    for (IpBlock block : plan.rules().serverBlocks(protocol)) {
      boolean ipv6 = block.cidr().isIpv6();
      table
          .rule(chain)
          .family(ipv6)
          .within(Field.destination(ipv6), block.cidr(), block.except())
          .accept();
    }
    FAMILIES.forEach(ipv6 -> table.rule(chain).family(ipv6).in(serverSet(protocol, ipv6)).accept());
    return chain;
  }

  private static RuleWriter toPort(RuleWriter rule, PortRange.Protocol protocol, int port) {
    return rule.protocol(protocol.number()).toPorts(port, port);
  }

  private static NamedSet serverSet(PortRange.Protocol protocol, boolean ipv6) {
    return NamedSet.of(
        "servers-" + protocol.number() + (ipv6 ? "-v6" : "-v4"), Field.destination(ipv6));
  }

  @Override
  public synchronized void close() {
    closed = true;
    nftables.close();
  }
}
