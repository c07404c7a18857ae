package io.weft.vxlan.manager;

/** How much of the kernel a pass reads. Each scope includes those before it. */
public enum ReconcileDepth {
  /**
   * Only the state that the plan or a link or neighbour notification has changed. The cost follows
   * the change.
   */
  CHANGES,
  /** Also the state that does not grow with the endpoints: XFRM, tables, routes and sysctls. */
  DRIFT,
  /** Everything, without caches, in case a change came without a notification. */
  RESYNC
}
