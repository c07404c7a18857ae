package io.weft.node.dns.wire;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsRecordType;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A response that only names the servers of another zone (RFC 2308, section 2.2).
 *
 * @param parent the domain above that zone
 * @param servers those whose addresses can be looked up elsewhere
 */
public record Referral(String parent, List<String> servers, List<InetAddress> glue) {
  private static final int MAX_SERVERS = 2;
  private static final int MAX_GLUE = 6;

  /** Takes the records of a response without answers. */
  static @Nullable Referral read(ByteBuf in, List<WireRecord> records) {
    List<WireRecord> delegation =
        records.stream().filter(record -> record.type() == DnsRecordType.NS.intValue()).toList();
    if (delegation.isEmpty()
        || records.stream().anyMatch(record -> record.type() == DnsRecordType.SOA.intValue())) {
      return null;
    }
    String zone = delegation.getFirst().owner();
    List<String> servers = delegation.stream().map(ns -> WireNames.read(ns.data(in))).toList();
    return new Referral(
        zone.contains(".") ? zone.substring(zone.indexOf('.') + 1) : "",
        servers.stream()
            .filter(server -> Answer.isHostName(server) && !("." + server).endsWith("." + zone))
            .limit(MAX_SERVERS)
            .toList(),
        records.stream()
            .filter(record -> servers.contains(record.owner()))
            .flatMap(record -> Answer.address(record, record.data(in)).stream())
            .limit(MAX_GLUE)
            .toList());
  }
}
