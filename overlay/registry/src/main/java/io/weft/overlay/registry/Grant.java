package io.weft.overlay.registry;

/**
 * The role and limits that a token gives to the hosts that join with it.
 *
 * @param maxBlocks a worker's quota of blocks per network and address family; 0 for an admin
 * @param scope unlimited for an admin
 * @param ephemeralMillis the absence after which the host is removed; 0 for never
 */
public record Grant(Role role, int maxBlocks, Scope scope, long ephemeralMillis) {
  public static final int DEFAULT_MAX_BLOCKS = 4;

  /** The grant of a plain token, and of every host before {@link Capability#ROLES}. */
  public static final Grant ADMIN = new Grant(Role.ADMIN, 0, Scope.UNLIMITED, 0);

  public static final Grant WORKER = worker(Scope.UNLIMITED);

  public static Grant worker(Scope scope) {
    return new Grant(Role.WORKER, DEFAULT_MAX_BLOCKS, scope, 0);
  }

  public Grant withEphemeralMillis(long millis) {
    return new Grant(role, maxBlocks, scope, millis);
  }

  public boolean isWorker() {
    return role == Role.WORKER;
  }

  public boolean isEphemeral() {
    return ephemeralMillis > 0;
  }
}
