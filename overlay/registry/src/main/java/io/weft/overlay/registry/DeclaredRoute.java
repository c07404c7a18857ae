package io.weft.overlay.registry;

import io.weft.linux.ip.IpPrefix;

/**
 * A subnet that a host is to advertise into a network.
 *
 * @param host its name, so that a manifest can be applied before the host joins
 */
public record DeclaredRoute(
    String network, IpPrefix subnet, String host, int metric, boolean masquerade) {
  public static final int DEFAULT_METRIC = 100;
  public static final int MAX_METRIC = 65_535;

  /** The maximum number of routes that one host may have in one network. */
  public static final int MAX_PER_HOST = 64;

  public static ResourceId id(String network, IpPrefix subnet, String host) {
    return new ResourceId(ResourceId.Kind.ROUTE, network + "/" + subnet + "@" + host);
  }

  public ResourceId id() {
    return id(network, subnet, host);
  }
}
