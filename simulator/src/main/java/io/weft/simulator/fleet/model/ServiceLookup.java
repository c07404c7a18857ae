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
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Follows an IPv4 TCP connection through the service tables that the agent has installed. */
final class ServiceLookup {
  private static final Table TABLE = Table.inet("weft-services");
  private static final Pattern SLOTS = Pattern.compile("slots (\\d+) to (\\d+)");

  private ServiceLookup() {}

  /** Where a local client's connections to a virtual address are translated to. */
  static List<IpPort> slots(ModelKernel kernel, int vni, InetAddress client, IpPort virtual) {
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
        .flatMap(
            frontend -> SLOTS.matcher(tables.labels(TABLE, frontend.chain()).getLast()).results())
        .flatMapToInt(
            range ->
                IntStream.rangeClosed(
                    Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2))))
        .mapToObj(slot -> backend(tables, slot))
        .toList();
  }

  private static IpPort backend(ModelNftables tables, int slot) {
    byte[] value =
        tables
            .lookup(TABLE, SetElement.of("slots.v4", RuleWriter.hostOrder(slot)))
            .orElseThrow()
            .value()
            .getBytes(StandardCharsets.ISO_8859_1);
    return new IpPort(
        IpAddress.ofBytes(Arrays.copyOf(value, Integer.BYTES)).toInetAddress(),
        ByteBuffer.wrap(value).getChar(Integer.BYTES));
  }
}
