package io.weft.overlay.planner;

import io.weft.overlay.records.EndpointRecord;
import io.weft.security.identity.NodeId;
import java.util.Comparator;

/** An endpoint and the host that publishes it. */
public record PlacedEndpoint(NodeId host, EndpointRecord endpoint) {
  static final Comparator<PlacedEndpoint> ORDER =
      Comparator.comparing(PlacedEndpoint::host).thenComparing(placed -> placed.endpoint().id());
}
