package io.weft.overlay.registry.codec;

import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.proto.DnsRecords;

/** Encodes custom DNS records for the log and snapshots. */
public final class DnsCodec {
  private DnsCodec() {}

  public static DnsRecords encode(DnsRecordSet set) {
    return DnsRecords.newBuilder()
        .setNetwork(set.network())
        .setName(set.name())
        .setType(set.type().name())
        .addAllValues(set.values())
        .build();
  }

  public static DnsRecordSet decode(DnsRecords proto) throws MalformedRegistryException {
    try {
      var type = DnsRecordSet.Type.parse(proto.getType());
      return new DnsRecordSet(proto.getNetwork(), proto.getName(), type, proto.getValuesList());
    } catch (IllegalArgumentException _) {
      throw new MalformedRegistryException("a DNS record is malformed");
    }
  }
}
