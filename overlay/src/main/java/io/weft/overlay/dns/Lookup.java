package io.weft.overlay.dns;

import io.weft.linux.ip.IpPort;
import java.util.List;

/** The result of a query against a zone. */
public sealed interface Lookup {
  /** The name exists. An empty list means NODATA. */
  record Found(List<ZoneRecord> records) implements Lookup {}

  /**
   * An admin defined the name, so no other resolver is queried for it.
   *
   * @param name the query's name without a network suffix, as a domain rule would have it
   */
  record Custom(String name, List<ZoneRecord> records) implements Lookup {}

  /** As {@link Custom}, for a CNAME record whose target has the answer. */
  record Alias(String name, String target) implements Lookup {}

  /** The name is in a forwarded zone, and must go to no other servers. */
  record Forwarded(List<IpPort> servers) implements Lookup {}

  /** The zone does not have the name. */
  enum Miss implements Lookup {
    /** The zone is authoritative for the name. */
    NXDOMAIN,
    /** NXDOMAIN for a blocked or host-local name, which no other resolver may see. */
    PRIVATE,
    /** Another resolver may have the name. */
    FORWARD
  }
}
