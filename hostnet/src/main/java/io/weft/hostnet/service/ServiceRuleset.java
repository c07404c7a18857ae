package io.weft.hostnet.service;

import static io.weft.linux.nftables.Field.CONNECTION_MARK;
import static io.weft.linux.nftables.Field.CONNECTION_STATUS;
import static io.weft.linux.nftables.Field.DESTINATION_PORT;
import static io.weft.linux.nftables.Field.IIFNAME;
import static io.weft.linux.nftables.Field.OIFNAME;
import static io.weft.linux.nftables.Field.PROTOCOL;
import static io.weft.linux.nftables.Field.SOURCE_PORT;
import static io.weft.linux.nftables.Field.TCP_FLAGS;

import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.NatWriter;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Renders the rules and set elements. A new connection costs three hash lookups, however many
 * services and backends there are.
 *
 * <pre>
 * chain prerouting { iifname . daddr &#64;addresses jump virtual }
 * chain prerouting-published { local daddr without a socket: vmap &#64;published }
 * chain virtual    { daddr . protocol . dport vmap &#64;frontends; dnat to the sender }
 * chain svc-F      { dnat to numgen inc mod N offset B map &#64;slots }
 * </pre>
 *
 * <p>A traffic split adds one lookup: svc-F picks a group's chain, which then picks the slot.
 * {@link LimitRules} picks the slot for a service with a connection limit.
 */
final class ServiceRuleset {
  static final Table INET = Table.inet("weft-services");
  static final Table BRIDGE = Table.bridge(INET.name());

  /** Prefix of a service's connection counter. */
  static final String COUNTER = "connections-";

  static final String REFUSED = "refused";
  static final String ACCEPTED = "accepted";

  private static final int TCP = PortRange.Protocol.TCP.number();
  private static final int UDP = PortRange.Protocol.UDP.number();
  private static final int FIN = 1;
  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int REFUSALS_PER_SECOND = 200;
  private static final int OBSERVED_MILLIS = 600;
  private static final String VIRTUAL = "virtual";
  private static final String LOCAL = "local";
  private static final List<Boolean> FAMILIES = List.of(false, true);

  private static final NamedSet SAME_PORT = NamedSet.of("same-port", IIFNAME, OIFNAME);

  private static final NamedSet GROUPS =
      NamedSet.of("groups", Field.sequence(0, 1)).mappedToChains();

  /** The chains and elements of a frontend. Its ID gives it a range of the slot map. */
  record Part(int id, Ruleset rules, List<SetElement> elements) {
    int firstSlot() {
      return id * 2 * Frontend.MAX_SLOTS;
    }
  }

  private ServiceRuleset() {}

  /**
   * Renders the bridge table, which keeps hairpin mode from returning an endpoint's broadcasts to
   * it.
   */
  static Ruleset bridge(List<ServiceNetwork> networks) {
    Ruleset rules = new Ruleset(BRIDGE);
    rules.chain("forward", TableChange.FORWARD, KernelIds.CHAIN_SERVICE_EARLY);
    rules.rule("forward").has(Field.DESTINATION_MAC_FIRST_BYTE, 1, 1).in(SAME_PORT).drop();
    ReturnRules.bridge(rules, networks);
    return rules;
  }

  /** The base chains, to which the frontends' parts are added. */
  static Ruleset inet(
      List<ServiceNetwork> networks,
      Map<Integer, Integer> zones,
      List<Listener> rivals,
      BooleanSupplier socketMatch,
      boolean observe) {
    Ruleset rules = new Ruleset(INET);
    // The map outlives the last split, because a chain can go only after its elements have.
    rules.declare(GROUPS);
    zoneReplies(rules, networks, zones);
    destinationNat(rules, "prerouting", TableChange.PREROUTING, IIFNAME);
    destinationNat(rules, "output", TableChange.OUTPUT, OIFNAME);
    if (Connections.frontends(networks).flatMap(Frontend::hostPorts).findAny().isPresent()
        && socketMatch.getAsBoolean()) {
      rules.rule("prerouting-published").toSocket().accept();
    } else {
      rivals.forEach(rival -> spare(rules.rule("prerouting-published"), rival));
    }
    rivals.forEach(rival -> spare(rules.rule("output-published"), rival));
    dispatchPublished(rules, "prerouting-published", true);
    dispatchPublished(rules, "output-published", false);
    rules.natChain("postrouting", TableChange.POSTROUTING, KernelIds.CHAIN_SERVICE_SNAT);
    rules
        .rule("postrouting")
        .has(
            CONNECTION_MARK,
            KernelIds.CONNMARK_PUBLISHED | KernelIds.CONNMARK_PRESERVED,
            KernelIds.CONNMARK_PUBLISHED)
        .masquerade();
    for (boolean ipv6 : FAMILIES) {
      rules.rule("postrouting").family(ipv6).in(hairpins(ipv6)).nat().fromOriginalDestination(ipv6);
      rules.rule(LOCAL).family(ipv6).nat().dispatch(published(ipv6));
      rules.rule(LOCAL).family(ipv6).nat().dispatch(bound(ipv6));
      rules.rule(VIRTUAL).family(ipv6).nat().dispatch(frontends(ipv6));
      // The host has no route for a rejection, so the client's own stack refuses, or answers a
      // ping.
      rules.rule(VIRTUAL).family(ipv6).protocol(TCP).nat().toSender(ipv6, true);
      rules.rule(VIRTUAL).family(ipv6).protocol(UDP).nat().toSender(ipv6, true);
      rules.rule(VIRTUAL).family(ipv6).nat().toSender(ipv6, false);
    }
    ReturnRules.inet(rules, networks, "postrouting");
    if (observe) {
      observeTcp(rules);
    }
    return rules;
  }

  /**
   * Sets the zone of replies to the exposed host, which the bridge has already translated. Tracked
   * again in the host's zone, such a reply would clash with its own connection.
   */
  private static void zoneReplies(
      Ruleset rules, List<ServiceNetwork> networks, Map<Integer, Integer> zones) {
    rules.chain("early", TableChange.PREROUTING, KernelIds.CHAIN_SERVICE_EARLY);
    for (ServiceNetwork network : networks) {
      Integer zone = zones.get(network.vni());
      if (zone != null && network.gateway()) {
        for (boolean ipv6 : FAMILIES) {
          RuleWriter reply =
              rules.rule("early").inByName(DeviceNames.exposed(network.vni()) + '\0');
          reply
              .family(ipv6)
              .in(virtual(ipv6, Field.source(ipv6)))
              .setMark(KernelIds.MARK_FROM_HOST, KernelIds.MARK_FROM_HOST)
              .setConntrackZone(zone)
              .accept();
        }
      }
    }
  }

  private static void destinationNat(Ruleset rules, String first, int hook, Field device) {
    rules.natChain(first, hook, KernelIds.CHAIN_SERVICE_DNAT);
    rules.natChain(first + "-published", hook, KernelIds.CHAIN_PUBLISHED_DNAT);
    FAMILIES.forEach(
        ipv6 -> rules.rule(first).family(ipv6).in(addresses(ipv6, device)).jump(VIRTUAL));
  }

  /** Leaves connections to a program where no rule can look up its socket. */
  private static void spare(RuleWriter rule, Listener rival) {
    HostPort port = rival.port();
    Optional.ofNullable(port.address()).ifPresent(ip -> rule.family(ip.isIpv6()));
    port.boundTo().ifPresent(ip -> rule.to(ip.toInetAddress()));
    rule.protocol(rival.protocol().number()).toPorts(port.port(), port.port()).accept();
  }

  private static void dispatchPublished(Ruleset rules, String chain, boolean incoming) {
    // Nothing from ::1 can leave the host. It goes to the proxy.
    InetAddress loopback = HostPort.IPV6_LOOPBACK.toInetAddress();
    rules.rule(chain).to(loopback).nat().dispatch(bound(true));
    rules.rule(chain).to(loopback).accept();
    if (incoming) {
      // NAT runs before routing would drop these, and would open localhost's ports to the LAN.
      rules.rule(chain).to(IpPrefix.parse("127.0.0.0/8")).accept();
    }
    rules.rule(chain).toHost().jump(LOCAL);
  }

  /** Balances the connections that a gateway routes in, and keeps their clients' addresses. */
  static void routed(Ruleset rules, DesiredGateway gateway) {
    for (IpPrefix own : gateway.addresses()) {
      boolean ipv6 = own.isIpv6();
      IpPrefix subnet = IpPrefix.around(own.ip(), own.length());
      String chain = name("routed-" + gateway.endpointId(), ipv6);
      NamedSet called = virtual(ipv6, Field.destination(ipv6));
      int mark = KernelIds.CONNMARK_PRESERVED;
      rules.rule(chain).inByName(DeviceNames.BRIDGE).leave(); // INV-NET-5
      rules.rule(chain).nat().markConnection(mark, mark).end();
      rules.rule(chain).family(ipv6).nat().dispatch(frontends(ipv6));
      // Nothing listens on port 0, so the gateway refuses.
      rules.rule(chain).family(ipv6).protocol(TCP).nat().to(own.address(), 0);
      rules.rule(chain).family(ipv6).protocol(UDP).nat().to(own.address(), 0);
      gateway.routedLans().stream()
          .filter(lan -> lan.isIpv6() == ipv6)
          .forEach(lan -> rules.rule("prerouting").from(lan).to(subnet).in(called).jump(chain));
    }
  }

  /**
   * Records which backends accept or refuse TCP connections. The chain runs while a reply still has
   * the backend's source address.
   */
  private static void observeTcp(Ruleset rules) {
    String chain = "observe";
    for (int hook : List.of(TableChange.INPUT, TableChange.POSTROUTING)) {
      String base = chain + "-" + hook;
      rules.chain(base, hook, KernelIds.CHAIN_SERVICE_SNAT);
      rules.rule(base).protocol(TCP).has(TCP_FLAGS, FIN | SYN | RST, 0).accept();
      rules.rule(base).protocol(TCP).afterDnat().jump(chain);
    }
    rules
        .rule(chain)
        .protocol(TCP)
        .has(TCP_FLAGS, SYN, 0)
        .nat()
        .markConnection(KernelIds.CONNMARK_OPEN, 0)
        .end();
    for (boolean ipv6 : FAMILIES) {
      Field backend = Field.source(ipv6);
      Supplier<RuleWriter> reply = () -> rules.rule(chain).family(ipv6).protocol(TCP).reply();
      reply
          .get()
          .has(TCP_FLAGS, SYN, SYN)
          .update(NamedSet.dynamic(name(ACCEPTED, ipv6), OBSERVED_MILLIS, SOURCE_PORT, backend))
          .end();
      reply
          .get()
          .has(TCP_FLAGS, RST, RST)
          .has(CONNECTION_STATUS, ConntrackEntry.ASSURED, 0)
          .limit(REFUSALS_PER_SECOND, REFUSALS_PER_SECOND)
          .update(
              NamedSet.dynamic(
                  name(REFUSED, ipv6), OBSERVED_MILLIS, SOURCE_PORT, backend, DESTINATION_PORT))
          .end();
    }
  }

  /** The backend in an element of {@link #REFUSED} or {@link #ACCEPTED}. */
  static IpPort backendOf(SetElement observed) {
    ByteBuffer key = ByteBuffer.wrap(observed.bytes());
    byte[] address = new byte[Field.source(observed.set().endsWith("6")).bytes()];
    key.get(Integer.BYTES, address);
    return new IpPort(IpAddress.ofBytes(address).toInetAddress(), key.getChar(0));
  }

  static List<SetElement> clients(ServiceNetwork network) {
    List<SetElement> elements = new ArrayList<>(ReturnRules.elements(network));
    network
        .clients()
        .forEach((ip, port) -> {
          elements.add(
              SetElement.of(
                  hairpins(ip instanceof Inet6Address).name(), ip.getAddress(), ip.getAddress()));
          elements.add(
              SetElement.of(SAME_PORT.name(), SetElement.device(port), SetElement.device(port)));
        });
    return elements;
  }

  static Part frontend(int id, int vni, Frontend frontend) {
    Part part = new Part(id, new Ruleset(INET), new ArrayList<>());
    boolean ipv6 = frontend.isIpv6();
    byte[] address = frontend.address().ip().getAddress();
    byte[] protocol = {(byte) frontend.protocol().number()};
    int port = frontend.address().port();
    String chain = name("svc-" + frontend.service() + "-" + frontend.protocol() + "-" + port, ipv6);
    part.elements.add(SetElement.of(name(VIRTUAL, ipv6), address));
    for (String device : List.of(DeviceNames.bridge(vni), DeviceNames.exposed(vni))) {
      part.elements.add(
          SetElement.of(addresses(ipv6, IIFNAME).name(), SetElement.device(device), address));
    }
    part.elements.add(
        SetElement.of(frontends(ipv6).name(), address, protocol, port(port)).jumpingTo(chain));
    part.rules.rule(chain).count(part.rules.counter(COUNTER + frontend.service())).end();
    if (!frontend.split().groups().isEmpty()) {
      split(part, chain, frontend);
    } else if (!frontend.slots().isEmpty()) {
      balance(
          part, chain, frontend, "slots", new Frontend.Group(frontend.slots(), frontend.catchUp()));
    }
    if (!frontend.published().isEmpty()) {
      publish(part, chain, frontend);
    }
    if (!frontend.proxied().isEmpty()) {
      guardProxy(part, "proxy-" + chain, frontend);
    }
    return part;
  }

  private static void publish(Part part, String chain, Frontend frontend) {
    boolean ipv6 = frontend.isIpv6();
    String entry = "pub-" + chain;
    checkSources(part.rules, entry, frontend, ipv6, RuleWriter::drop);
    if (frontend.slots().isEmpty()) {
      refuseOnHost(part.rules.rule(entry), frontend);
    } else {
      if (frontend.preserveClient()) {
        ReturnRules.markOutsideClients(part.rules, entry);
      }
      part.rules
          .rule(entry)
          .nat()
          .markConnection(KernelIds.CONNMARK_PUBLISHED, KernelIds.CONNMARK_PUBLISHED)
          .jump(chain);
      if (frontend.isLimited()) { // all backends are full
        int marks = KernelIds.CONNMARK_PUBLISHED | KernelIds.CONNMARK_PRESERVED;
        refuseOnHost(part.rules.rule(entry).nat().markConnection(marks, 0), frontend);
      }
    }
    frontend
        .published()
        .forEach(host -> part.elements.add(hostPort(frontend, host, ipv6).jumpingTo(entry)));
  }

  /** Nothing listens on port 0, so the host refuses. */
  private static void refuseOnHost(RuleWriter rule, Frontend frontend) {
    boolean ipv6 = frontend.isIpv6();
    rule.family(ipv6).protocol(frontend.protocol().number()).nat().toPortZero(ipv6);
  }

  /**
   * Refuses before the proxy's handshake, after which a client would not fall back to IPv4. A
   * refused UDP flow would stay so while it is busy, so it is dropped instead.
   */
  private static void guardProxy(Part part, String entry, Frontend frontend) {
    Consumer<RuleWriter> deny =
        frontend.protocol() == PortRange.Protocol.TCP
            ? rule -> rule.family(true).protocol(TCP).nat().toPortZero(true)
            : RuleWriter::drop;
    checkSources(part.rules, entry, frontend, true, deny);
    if (frontend.slots().isEmpty()) {
      deny.accept(part.rules.rule(entry));
    } else {
      part.rules.rule(entry).accept();
    }
    for (HostPort host : frontend.proxied()) {
      part.elements.add(hostPort(frontend, host, true).jumpingTo(entry));
      if (host.boundTo().isEmpty()) {
        HostPort loopback = new HostPort(HostPort.IPV6_LOOPBACK, host.port());
        part.elements.add(hostPort(frontend, loopback, true).jumpingTo(entry));
      }
    }
  }

  private static SetElement hostPort(Frontend frontend, HostPort host, boolean ipv6) {
    byte[] protocol = {(byte) frontend.protocol().number()};
    byte[] port = port(host.port());
    return host.boundTo()
        .map(ip -> SetElement.of(bound(ipv6).name(), ip.toBytes(), protocol, port))
        .orElse(SetElement.of(published(ipv6).name(), protocol, port));
  }

  private static void checkSources(
      Ruleset rules, String entry, Frontend frontend, boolean ipv6, Consumer<RuleWriter> deny) {
    for (int i = 0; i < frontend.sources().size(); i++) {
      String chain = entry + "-" + i;
      for (IpBlock block : frontend.sources().get(i)) {
        if (block.cidr().isIpv6() == ipv6) {
          rules
              .rule(chain)
              .family(ipv6)
              .within(Field.source(ipv6), block.cidr(), block.except())
              .leave();
        }
      }
      deny.accept(rules.rule(chain));
      rules.rule(entry).jump(chain);
    }
  }

  /**
   * Each group has its own chain and slot map. A change within a group therefore does not restart
   * the counter that divides connections between the groups.
   */
  private static void split(Part part, String chain, Frontend frontend) {
    List<Frontend.Group> groups = frontend.split().groups();
    for (int i = 0; i < groups.size(); i++) {
      balance(part, chain + "-" + i, frontend, "slots-" + i, groups.get(i));
    }
    int first = part.firstSlot();
    int slot = first;
    for (int group : frontend.split().turns()) {
      part.elements.add(
          SetElement.of(GROUPS.name(), RuleWriter.hostOrder(slot++))
              .jumpingTo(chain + "-" + group));
    }
    NatWriter choice =
        part.rules
            .rule(chain)
            .family(frontend.isIpv6())
            .comment("groups " + first + " to " + (slot - 1))
            .nat();
    if (frontend.algorithm() == Frontend.Algorithm.SOURCE_HASH) {
      choice.toHashedChain(frontend.isIpv6(), GROUPS, first, slot - first);
    } else {
      choice.toNextChain(GROUPS, first, slot - first);
    }
    if (frontend.isLimited()) { // the chosen group is full
      for (int i = 0; i < groups.size(); i++) {
        part.rules.rule(chain).jump(chain + "-" + i);
      }
    }
  }

  private static void balance(
      Part part, String chain, Frontend frontend, String map, Frontend.Group group) {
    if (frontend.isLimited()) {
      part.elements.addAll(LimitRules.balance(part.rules, chain, frontend, group));
      return;
    }
    boolean ipv6 = frontend.isIpv6();
    NamedSet slots =
        NamedSet.of(name(map, ipv6), Field.sequence(0, 1))
            .mappedTo(Field.destination(ipv6), DESTINATION_PORT);
    int first = part.firstSlot();
    int count = group.slots().size();
    Frontend.CatchUp catchUp = group.catchUp();
    int slot = first;
    for (IpPort backend :
        Stream.concat(group.slots().stream(), catchUp.slots().stream()).toList()) {

      part.elements.add(
          SetElement.of(slots.name(), RuleWriter.hostOrder(slot++))
              .mappedTo(backend.ip().getAddress(), port(backend.port())));
    }
    Supplier<RuleWriter> rule =
        () -> part.rules.rule(chain).family(ipv6).protocol(frontend.protocol().number());
    if (frontend.algorithm() == Frontend.Algorithm.LEAST_CONNECTIONS) {
      rule.get().nat().markConnection(KernelIds.CONNMARK_OPEN, KernelIds.CONNMARK_OPEN).end();
    }
    if (!catchUp.slots().isEmpty()) {
      rule.get()
          .limit(catchUp.perSecond(), catchUp.burst())
          .nat()
          .toNextSlot(ipv6, slots, first + count, catchUp.slots().size());
    }
    NatWriter choice = rule.get().comment(map + " " + first + " to " + (first + count - 1)).nat();
    if (frontend.algorithm() == Frontend.Algorithm.SOURCE_HASH) {
      choice.toHashedSlot(ipv6, slots, first, count);
    } else {
      choice.toNextSlot(ipv6, slots, first, count);
    }
  }

  /**
   * The set of virtual addresses. It is keyed by device, so that no network can reach another's
   * services.
   */
  private static NamedSet addresses(boolean ipv6, Field device) {
    return NamedSet.of(name("addresses", ipv6), device, Field.destination(ipv6));
  }

  private static NamedSet virtual(boolean ipv6, Field address) {
    return NamedSet.of(name(VIRTUAL, ipv6), address);
  }

  private static NamedSet frontends(boolean ipv6) {
    return NamedSet.of(name("frontends", ipv6), Field.destination(ipv6), PROTOCOL, DESTINATION_PORT)
        .mappedToChains();
  }

  private static NamedSet published(boolean ipv6) {
    return NamedSet.of(name("published", ipv6), PROTOCOL, DESTINATION_PORT).mappedToChains();
  }

  private static NamedSet bound(boolean ipv6) {
    return NamedSet.of(name("bound", ipv6), Field.destination(ipv6), PROTOCOL, DESTINATION_PORT)
        .mappedToChains();
  }

  private static NamedSet hairpins(boolean ipv6) {
    return NamedSet.of(name("hairpins", ipv6), Field.source(ipv6), Field.destination(ipv6));
  }

  private static String name(String stem, boolean ipv6) {
    return stem + (ipv6 ? ".v6" : ".v4");
  }

  static byte[] port(int port) {
    return ByteBuffer.allocate(Short.BYTES).putShort((short) port).array();
  }
}
