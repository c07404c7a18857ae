package io.weft.overlay.dns;

import java.net.InetAddress;
import java.util.List;

/** The data of one resource record. Names have no trailing dot. */
public sealed interface ZoneRecord {
  /** An A or AAAA record. */
  record Address(InetAddress address) implements ZoneRecord {}

  /** A PTR record. */
  record Ptr(String target) implements ZoneRecord {}

  /** An SRV record, with the target's addresses for the additional section. */
  record Srv(int port, String target, List<InetAddress> addresses) implements ZoneRecord {}
}
