package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Settled;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** INV-POL-1 for frames that do not carry the remote endpoint's own MAC or address. */
@Tag("ci")
class InheritedAccessTest {
  private static final String DB =
      """
      {podSelector: {matchLabels: {app: db}},
       ingress: [{from: &web [{podSelector: {matchLabels: {app: web}}}]}], egress: [{to: *web}]}
      """;
  private static final String FLOATING = "10.32.9.9";

  private record Flow(Pod from, Pod to, String destination) {}

  @AutoClose private final PolicyRig rig = new PolicyRig(real -> real);
  private final Pod db = rig.attach(rig.one, Map.of("app", "db"), FLOATING + "/32");
  private final Pod web = rig.attach(rig.two, Map.of("app", "web"));
  private final Flow toDb = new Flow(web, db, "10.32.0.1");
  private final Flow fromDb = new Flow(db, web, "10.32.0.2");
  private int port = 2_000;

  @Test
  void behindAVirtualMac() throws IOException {
    rig.enforce(DB);
    db.sh("ip link set eth0 address 00:00:5e:00:01:01; ip address add " + FLOATING + " dev eth0");
    db.sh("ip route add 10.32.0.2 dev eth0 src " + FLOATING);
    sendDbsPacketsTo("00:00:5e:00:01:01");
    assertNotInherited(toDb, fromDb, new Flow(web, db, FLOATING), new Flow(web, db, "fd00::1"));
  }

  @Test
  void unicastInABroadcastFrame() throws IOException {
    rig.enforce(DB);
    sendDbsPacketsTo("ff:ff:ff:ff:ff:ff");
    assertNotInherited(toDb, new Flow(web, db, "fd00::1"));
  }

  @Test
  void broadcastAndMulticastUnderADefaultDeny() throws IOException {
    rig.enforce(DB, "{}");
    web.sh("ip route add 224.0.0.0/4 dev eth0");
    assertNotInherited(
        new Flow(web, db, "10.32.255.255"),
        new Flow(web, db, "224.0.0.1"),
        new Flow(web, db, "ff02::1"));
  }

  @Test
  void broadcastAndMulticastWhenEveryReceiverIsIsolated() throws IOException {
    rig.enforce(DB);
    web.sh("ip route add 224.0.0.0/4 dev eth0");
    assertNotInherited(
        new Flow(web, db, "10.32.255.255"),
        new Flow(web, db, "224.0.0.1"),
        new Flow(web, db, "ff02::1"));
  }

  @Test
  void broadcastStillReachesAnOpenReceiver() throws IOException { // INV-POL-2
    Pod open = rig.attach(rig.one, Map.of());
    Flow broadcast = new Flow(web, open, "10.32.255.255");
    rig.two.unconfirmed = true;
    rig.enforce(DB.replace("app: web", "app: admin"));
    assertDelivery("it is known", true, broadcast);
    assertFlows("it has left", web, false, broadcast);
    rig.sync();
    assertDelivery("it has returned", true, broadcast);

    rig.two.restart();
    rig.two.apply(
        rig.two.plan(List.of(db, web)), Settled.allBut(List.of(InetAddress.getLoopbackAddress())));
    assertDelivery("its host has not reported", true, broadcast);
  }

  /** Selectors match the link-local address of an endpoint with a grant. */
  @Test
  void theLinkLocalAddressOfAFormerRouter() throws IOException {
    Pod router = rig.attach(rig.two, Map.of("app", "web"), "10.32.9.8/32");
    rig.enforce(DB);
    assertNotInherited(router, linkLocal(router, db), linkLocal(db, router));
  }

  @Test
  void aRestartedHostForgetsAFormerRoutersLinkLocalAddress() throws IOException {
    Pod router = rig.attach(rig.two, Map.of("app", "web"), "10.32.9.8/32");
    rig.enforce(DB);
    assertDelivery("the router is admitted", true, linkLocal(router, db));
    rig.one.restart();
    rig.one.apply(rig.one.plan(List.of(db, heirOf(router))), false);
    assertDelivery("its heir is not", false, linkLocal(router, db));
  }

  @Test
  void allowedLinkLocalTrafficDoesNotWait() throws IOException { // INV-POL-2
    Pod server = rig.attach(rig.one, Map.of("weft.port.echo", "udp/" + (port + 1)));
    rig.two.unconfirmed = true;
    rig.enforce("{ingress: [{ports: [{protocol: UDP, port: echo}]}]}");
    assertDelivery("a named port", true, linkLocal(web, server));
    assertDelivery("another port", false, linkLocal(web, server));
    rig.enforce("{ingress: [{from: [{ipBlock: {cidr: 'fe80::/10'}}]}]}");
    assertDelivery("a block", true, linkLocal(web, server));
  }

  private static Flow linkLocal(Pod from, Pod to) {
    return new Flow(from, to, to.record().mac().linkLocal().getHostAddress());
  }

  @Test
  void throughTheRemoteGateway() throws IOException {
    rig.store(DB);
    IpPrefix gateway = IpPrefix.parse("10.32.0.254/16");
    rig.one.apply(rig.one.routedPlan(gateway), true);
    rig.one.sh(
        "ip address add %s dev %s".formatted(gateway, DeviceNames.bridge(rig.network.vni())));
    rig.one.sh("cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee conf/*/send_redirects");
    web.sh("ip route add 10.32.0.1 via 10.32.0.254");
    db.sh("ip route add 10.32.0.2 via 10.32.0.254");
    assertNotInherited(toDb, fromDb);
  }

  private void sendDbsPacketsTo(String mac) {
    for (String address : List.of("10.32.0.1", "fd00::1", FLOATING)) {
      web.sh("ip neighbour replace %s dev eth0 lladdr %s".formatted(address, mac));
    }
  }

  private static Pod heirOf(Pod former) {
    EndpointRecord r = former.record();
    return new Pod(
        former.node(),
        former.namespace(),
        new EndpointRecord(
            r.id(), "heir", r.networkId(), r.vni(), r.ips(), r.mac(), new TreeMap<>(), r.fence()));
  }

  private void assertNotInherited(Flow... flows) throws IOException {
    assertNotInherited(web, flows);
  }

  /** The first host gets no further plan. */
  private void assertNotInherited(Pod former, Flow... flows) throws IOException {
    Pod heir = heirOf(former);
    assertFlows("the stale host admits the heir", heir, true, flows);
    rig.two.unconfirmed = true;
    assertFlows("an allowed owner does not wait", former, true, flows);
    assertFlows("the heir's host drops it", heir, false, flows);
  }

  private void assertFlows(String claim, Pod owner, boolean expected, Flow... flows)
      throws IOException {
    rig.two.apply(rig.two.plan(List.of(db, owner)), true);
    assertDelivery(claim, expected, flows);
  }

  private void assertDelivery(String claim, boolean expected, Flow... flows) throws IOException {
    for (Flow flow : flows) {
      InetAddress destination = InetAddress.ofLiteral(flow.destination());
      InetAddress source =
          destination instanceof Inet6Address && !destination.isLinkLocalAddress()
              ? flow.from().ip(true)
              : null;
      port++;
      try (DatagramSocket sender =
              flow.from().namespace().call(() -> new DatagramSocket(port, source));
          DatagramSocket receiver = flow.to().namespace().call(() -> new DatagramSocket(port))) {
        if (destination.isMulticastAddress()) {
          flow.to()
              .namespace()
              .call(() -> {
                receiver.joinGroup(
                    new InetSocketAddress(destination, 0), NetworkInterface.getByName("eth0"));
                return receiver;
              });
        }
        receiver.setSoTimeout(expected ? 10_000 : 20);
        sender.send(new DatagramPacket(new byte[1], 1, destination, port));
        Throwable timeout =
            catchThrowable(() -> receiver.receive(new DatagramPacket(new byte[1], 1)));
        assertThat(timeout == null).as("%s: %s", claim, destination).isEqualTo(expected);
      }
    }
  }
}
