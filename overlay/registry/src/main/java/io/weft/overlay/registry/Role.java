package io.weft.overlay.registry;

import java.util.Locale;

/** A host's level of privilege in the cluster. */
public enum Role {
  /** May change anything, vote and hold the CA key. */
  ADMIN,
  /** Runs endpoints and leases addresses for them. */
  WORKER;

  /** The name in commands and in the API. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
