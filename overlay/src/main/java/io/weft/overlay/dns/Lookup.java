package io.weft.overlay.dns;

import java.util.List;

/** The result of a query against a zone. */
public sealed interface Lookup {
  /** The name exists. An empty list means NODATA. */
  record Found(List<ZoneRecord> records) implements Lookup {}

  /** The zone does not have the name. */
  enum Miss implements Lookup {
    /** The zone is authoritative for the name. */
    NXDOMAIN,
    /** Another resolver may have it. */
    FORWARD
  }
}
