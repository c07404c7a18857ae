package io.weft.node.api.internal;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weft.node.api.view.CreateNetworkRequest;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CreateNetworkRequest} with the keys that were added after its release. Null values are
 * omitted, because older agents reject unknown keys.
 *
 * @param dockerInterfaces "hidden", "one", "two" or "auto"
 * @param ingressBandwidth with {@code egressBandwidth}, each endpoint's default limit, such as
 *     "10mbit"
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NetworkCreation(
    String name,
    @Nullable String subnet,
    @Nullable String subnet6,
    @Nullable Integer vni,
    @Nullable Integer mtu,
    @Nullable Integer hostBlock,
    @Nullable String reserved,
    @Nullable String kind,
    @Nullable String dockerInterfaces,
    @Nullable String ingressBandwidth,
    @Nullable String egressBandwidth) {
  public static NetworkCreation of(
      CreateNetworkRequest r,
      @Nullable String dockerInterfaces,
      @Nullable String ingressBandwidth,
      @Nullable String egressBandwidth) {
    return new NetworkCreation(
        r.name(),
        r.subnet(),
        r.subnet6(),
        r.vni(),
        r.mtu(),
        r.hostBlock(),
        r.reserved(),
        r.kind(),
        dockerInterfaces,
        ingressBandwidth,
        egressBandwidth);
  }
}
