package io.weft.hostnet.policy;

import io.weft.linux.conntrack.ConntrackEntry;
import java.util.List;

/** Reads the socket tables of endpoints. */
@FunctionalInterface
public interface OpenSockets {
  /** The established TCP connections of a network namespace, each from its client to its server. */
  List<ConntrackEntry.Flow> in(String netns);
}
