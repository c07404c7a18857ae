package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a network that can change; null keeps the current value.
 *
 * @param labelServices whether its endpoints' labels may define services
 * @param dockerInterfaces "hidden" or "one"
 * @param kind "overlay" or "internal"
 * @param ingressBandwidth with {@code egressBandwidth}, each endpoint's default limit, such as
 *     "10mbit" or "unlimited"
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NetworkUpdate(
    @Nullable Boolean labelServices,
    @Nullable String dockerInterfaces,
    @Nullable String kind,
    @Nullable String ingressBandwidth,
    @Nullable String egressBandwidth) {
  public boolean setsNothing() {
    return labelServices == null
        && dockerInterfaces == null
        && kind == null
        && ingressBandwidth == null
        && egressBandwidth == null;
  }
}
