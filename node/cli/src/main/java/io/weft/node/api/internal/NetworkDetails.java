package io.weft.node.api.internal;

import io.weft.node.api.view.NetworkView;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link NetworkView} with the keys that were added after its release. A new component there
 * would break callers' record patterns.
 *
 * @param dockerInterfaces "hidden", "one", "two" or "auto"; null for a pool, and from agents before
 *     0.5.0
 * @param ingressBandwidth with {@code egressBandwidth}, each endpoint's default limit, such as
 *     "10mbit"; null if unlimited
 */
public record NetworkDetails(
    String name,
    String id,
    int vni,
    @Nullable String subnet,
    @Nullable String subnet6,
    int mtu,
    int hostBlock,
    @Nullable String reserved,
    String kind,
    boolean labelServices,
    @Nullable String dockerInterfaces,
    @Nullable String ingressBandwidth,
    @Nullable String egressBandwidth) {
  /** Older agents send no kind. */
  public NetworkDetails {
    kind = Objects.requireNonNullElse(kind, "overlay");
  }

  public static NetworkDetails of(
      NetworkView n,
      @Nullable String dockerInterfaces,
      @Nullable String ingressBandwidth,
      @Nullable String egressBandwidth) {
    return new NetworkDetails(
        n.name(),
        n.id(),
        n.vni(),
        n.subnet(),
        n.subnet6(),
        n.mtu(),
        n.hostBlock(),
        n.reserved(),
        n.kind(),
        n.labelServices(),
        dockerInterfaces,
        ingressBandwidth,
        egressBandwidth);
  }

  public NetworkView view() {
    return new NetworkView(
        name, id, vni, subnet, subnet6, mtu, hostBlock, reserved, kind, labelServices);
  }
}
