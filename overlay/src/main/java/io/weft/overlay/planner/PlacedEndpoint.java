package io.weft.overlay.planner;

import io.weft.overlay.records.EndpointRecord;
import io.weft.security.identity.NodeId;

/** An endpoint and the host that publishes it. */
public record PlacedEndpoint(NodeId host, EndpointRecord endpoint) {}
