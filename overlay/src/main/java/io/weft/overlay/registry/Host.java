package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;

/** A registered host, in its state since log time {@code sinceMillis}. Names need not be unique. */
public record Host(NodeId id, String name, HostState state, long sinceMillis, Grant grant) {
  /** An admin. */
  public Host(NodeId id, String name, HostState state, long sinceMillis) {
    this(id, name, state, sinceMillis, Grant.ADMIN);
  }

  public Host withGrant(Grant next) {
    return new Host(id, name, state, sinceMillis, next);
  }
}
