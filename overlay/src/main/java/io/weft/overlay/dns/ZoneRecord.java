package io.weft.overlay.dns;

import com.google.protobuf.ByteString;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;

/** The data of one resource record. Names have no trailing dot. */
public sealed interface ZoneRecord {
  /** An A or AAAA record. */
  record Address(InetAddress address) implements ZoneRecord {}

  /** A PTR record. */
  record Ptr(String target) implements ZoneRecord {}

  /** An SRV record, with the target's addresses for the additional section. */
  record Srv(int priority, int weight, int port, String target, List<InetAddress> addresses)
      implements ZoneRecord {
    Srv(int port, String target, List<InetAddress> addresses) {
      this(0, 1, port, target, addresses);
    }
  }

  /** A CNAME record. */
  record Cname(String target) implements ZoneRecord {}

  /** A TXT record of any length. */
  record Txt(String text) implements ZoneRecord {}

  /** A record of any other type, whose data is in wire format without compressed names. */
  record Raw(int code, ByteString data) implements ZoneRecord {}

  default QueryType type() {
    return switch (this) {
      case Address(InetAddress ip) -> ip instanceof Inet4Address ? QueryType.A : QueryType.AAAA;
      case Ptr _ -> QueryType.PTR;
      case Srv _ -> QueryType.SRV;
      case Cname _ -> QueryType.CNAME;
      case Txt _ -> QueryType.TXT;
      case Raw raw -> QueryType.of(raw.code());
    };
  }
}
