package io.weft.overlay.endpoint;

import java.util.Comparator;

/**
 * The owner of an endpoint. An owner has at most one, which makes requests safe to repeat.
 *
 * @param id the runtime's own identifier of the container, endpoint or pool
 * @param slot tells apart the interfaces or addresses of one {@code id}
 */
public record Owner(Kind runtime, String id, String slot) implements Comparable<Owner> {
  private static final Comparator<Owner> ORDER =
      Comparator.comparing(Owner::runtime).thenComparing(Owner::id).thenComparing(Owner::slot);

  /** The component that manages the endpoint. The names are stored on disk. */
  public enum Kind {
    /** {@code weft attach}. */
    ATTACH,
    /** The host's own interface on a network; it is recreated whenever it disappears. */
    HOST,
    /** Docker's network driver. */
    DOCKER,
    /** Docker's IPAM driver: an address whose interface, if any, is not Weft's. */
    DOCKER_IPAM,
    /** The CNI plugin. */
    CNI,
    /** podman's netavark plugin. */
    NETAVARK,
    /** The host as a router on a network. */
    GATEWAY
  }

  /** The owner of this host's gateway on a network. */
  public static Owner gateway(String networkId) {
    return new Owner(Kind.GATEWAY, networkId, "");
  }

  /** Whether a runtime's plugin attached it, so that its default route uses the gateway. */
  public boolean isPlugin() {
    return runtime == Kind.CNI || runtime == Kind.NETAVARK;
  }

  boolean hasUniqueName() {
    return runtime == Kind.ATTACH || runtime == Kind.HOST;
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
