package io.weft.overlay.endpoint;

/**
 * A container that may come back for its address.
 *
 * @param id the runtime's container ID; empty once the container is removed
 * @param name what a replacement of the container would share with it, or empty
 * @param fixed whether the container asks for its address explicitly
 * @param mountId the ID in the path of its root file system, or empty
 * @param hostsFile the host's path of its {@code /etc/hosts}, or empty
 */
public record Claimant(
    Owner.Kind runtime, String id, String name, boolean fixed, String mountId, String hostsFile) {

  /** A container known only by ID and name. */
  public Claimant(Owner.Kind runtime, String id, String name) {
    this(runtime, id, name, false, "", "");
  }

  /**
   * The claimant for a plugin's container. Under CNI it has no name, since pods in different
   * namespaces can share one.
   */
  static Claimant ofPlugin(Owner owner, String name) {
    return new Claimant(owner.runtime(), owner.id(), owner.runtime() == Owner.Kind.CNI ? "" : name);
  }

  /** Whether the container was removed, so that only a replacement can reclaim its address. */
  public boolean isRemoved() {
    return id.isEmpty();
  }

  boolean hasIdOf(Claimant other) {
    return runtime == other.runtime && id.equals(other.id);
  }

  boolean hasNameOf(Claimant other) {
    return runtime == other.runtime && !name.isEmpty() && name.equals(other.name);
  }
}
