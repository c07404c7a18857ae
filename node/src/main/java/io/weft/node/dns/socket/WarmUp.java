package io.weft.node.dns.socket;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.Scopes;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one query in a scratch namespace, to load classes and kernel modules ahead of use. */
public final class WarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);
  private static final int TIMEOUT_MILLIS = 2000;
  private static final InetAddress ADDRESS = InetAddress.ofLiteral("192.0.2.1");

  /** An A query for {@code a.b.weft}. */
  private static final String QUERY =
      "000101000001000000000000" + "01610162047765667400" + "00010001";

  private WarmUp() {}

  public static void run(DnsLoop loop, Path resolvConf) {
    Scopes scopes = new Scopes(resolvConf);
    ResolverSet resolvers =
        new ResolverSet(loop, new DnsStats(), scopes, _ -> false, Resolver::close);
    try (NetworkNamespace scratch = NetworkNamespace.createPrivate();
        Kernel kernel = LinuxKernel.open(scratch);
        DatagramSocket client = scratch.call(DatagramSocket::new)) {
      kernel.change(new KernelChange.SetUp("lo", true));
      String netns = "/proc/self/fd/" + scratch.fd();
      scopes.describe(
          Map.of(
              netns,
              new EngineSandbox(
                  List.of(
                      new Attachment("b", ADDRESS, Map.of(), Map.of(), false, false, List.of())),
                  List.of(),
                  false)));
      resolvers.reconcile(state(netns));
      resolvers.poll(); // An update takes a different path from a start.
      byte[] query = HexFormat.of().parseHex(QUERY);
      DatagramPacket packet = new DatagramPacket(query, query.length);
      client.setSoTimeout(TIMEOUT_MILLIS);
      client.connect(Resolver.ADDRESS);
      client.send(packet);
      client.receive(packet);
    } catch (IOException | RuntimeException e) {
      LOG.debug("event=dns-warm-up-failed", e);
    } finally {
      resolvers.reconcile(DnsState.UNUSED);
    }
  }

  private static DnsState state(String netns) {
    Network network =
        new Network("b", "b", 1, IpPrefix.parseSubnet("192.0.2.0/24"), null, 1500, 24, 0, null);
    MacAddress mac = MacAddress.parse("02:00:00:00:00:01");
    List<InetAddress> ips = List.of(ADDRESS);
    EndpointRecord endpoint =
        new EndpointRecord("000000000000", "a", network.id(), 1, ips, mac, new TreeMap<>(), 0);
    return new DnsState(
        PersistentMap.<String, DnsState.Client>empty()
            .with(endpoint.id(), new DnsState.Client(netns, network.id(), mac, true, true)),
        List.of(network),
        ClusterEndpoints.NONE.with(NodeId.ofBytes(new byte[NodeId.BYTES]), List.of(endpoint)));
  }
}
