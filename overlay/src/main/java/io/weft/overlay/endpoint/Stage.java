package io.weft.overlay.endpoint;

/** An endpoint's lifecycle stage. The names are stored on disk. */
public enum Stage {
  /** Its addresses are held. */
  ALLOCATED,
  /** Its veth pair exists. */
  CREATED,
  /**
   * Published, but the runtime has yet to move the interface into its namespace. No filter can be
   * installed until then, so the port stays closed if a policy selects it.
   */
  JOINING,
  /** Published and connected. */
  JOINED;

  /** Whether other hosts know of the endpoint. */
  public boolean isPublished() {
    return this == JOINING || this == JOINED;
  }
}
