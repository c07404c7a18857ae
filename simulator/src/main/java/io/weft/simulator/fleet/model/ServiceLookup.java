package io.weft.simulator.fleet.model;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.testing.ModelKernel;
import io.weft.vxlan.testing.ModelNftables;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Follows an IPv4 TCP connection through the service tables that the agent has installed. */
final class ServiceLookup {
  private static final Table TABLE = Table.inet("weft-services");
  private static final Pattern SLOTS = Pattern.compile("(\\S+) (\\d+) to (\\d+)");

  private ServiceLookup() {}

  /**
   * Where a local client's connections to a virtual address are translated to: the slots for each
   * turn of its split. A service without a split has one turn.
   */
  static List<List<IpPort>> slots(ModelKernel kernel, int vni, InetAddress client, IpPort virtual) {
    String bridge = DeviceNames.bridge(vni);
    Set<InetAddress> neighbours =
        kernel
            .link(bridge)
            .filter(LinkState::hasNetfilter)
            .map(kernel::neighbours)
            .orElse(Map.of())
            .keySet();
    ModelNftables tables = kernel.nftables();
    byte[] address = virtual.ip().getAddress();
    if (!neighbours.contains(client)
        || !neighbours.contains(virtual.ip())
        || !tables.contains(
            TABLE, SetElement.of("addresses.v4", SetElement.device(bridge), address))) {
      return List.of();
    }
    byte[] tcp = {(byte) PortRange.Protocol.TCP.number()};
    byte[] port = ByteBuffer.allocate(Short.BYTES).putShort((short) virtual.port()).array();
    return tables.lookup(TABLE, SetElement.of("frontends.v4", address, tcp, port)).stream()
        .flatMap(frontend -> turns(tables, frontend.chain()))
        .toList();
  }

  private static Stream<List<IpPort>> turns(ModelNftables tables, String chain) {
    Matcher range = SLOTS.matcher(tables.labels(TABLE, chain).getLast());
    if (!range.find()) {
      return Stream.empty();
    }
    boolean split = range.group(1).equals("groups");
    String map = range.group(1) + (split ? "" : ".v4");
    Stream<SetElement> elements =
        IntStream.rangeClosed(Integer.parseInt(range.group(2)), Integer.parseInt(range.group(3)))
            .mapToObj(slot -> SetElement.of(map, RuleWriter.hostOrder(slot)))
            .map(key -> tables.lookup(TABLE, key).orElseThrow());
    return split
        ? elements.flatMap(group -> turns(tables, group.chain()))
        : Stream.of(elements.map(ServiceLookup::backend).toList());
  }

  private static IpPort backend(SetElement slot) {
    byte[] value = slot.value().getBytes(StandardCharsets.ISO_8859_1);
    return new IpPort(
        IpAddress.ofBytes(Arrays.copyOf(value, Integer.BYTES)).toInetAddress(),
        ByteBuffer.wrap(value).getChar(Integer.BYTES));
  }
}
