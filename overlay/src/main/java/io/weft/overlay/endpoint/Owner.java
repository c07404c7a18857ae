package io.weft.overlay.endpoint;

import java.util.Comparator;

/**
 * Who an endpoint belongs to. An owner has at most one, which makes requests safe to repeat.
 *
 * @param id the runtime's own identifier of the container, endpoint or pool
 * @param slot tells apart the interfaces or addresses of one {@code id}
 */
public record Owner(Kind runtime, String id, String slot) implements Comparable<Owner> {
  private static final Comparator<Owner> ORDER =
      Comparator.comparing(Owner::runtime).thenComparing(Owner::id).thenComparing(Owner::slot);

  /** What manages the endpoint. The names are stored on disk. */
  public enum Kind {
    /** {@code weft attach}. */
    ATTACH,
    /** The host's own interface on a network; it is recreated whenever it disappears. */
    HOST,
    /** Docker's network driver. */
    DOCKER,
    /** Docker's IPAM driver: an address whose interface, if any, is not Weft's. */
    DOCKER_IPAM
  }

  /** The owner of an endpoint made by {@code weft attach}. */
  public static Owner attached(String endpointId, String ifName) {
    return new Owner(Kind.ATTACH, endpointId, ifName);
  }

  /** Whether a container engine drives each step, and chooses the name. */
  public boolean isEngine() {
    return runtime == Kind.DOCKER || runtime == Kind.DOCKER_IPAM;
  }

  @Override
  public int compareTo(Owner other) {
    return ORDER.compare(this, other);
  }
}
