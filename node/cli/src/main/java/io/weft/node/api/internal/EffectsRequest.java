package io.weft.node.api.internal;

import java.util.List;

/**
 * Names the resources whose effects to report.
 *
 * @param resources each as "policy NAME", "service NAME" or "dns NETWORK/NAME/TYPE"; a
 *     NetworkPolicy's name is NETWORK/NAME
 */
public record EffectsRequest(List<String> resources) {}
