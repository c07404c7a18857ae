package io.weft.node.api.view;

import java.util.List;

/**
 * Names the resources whose effects to report.
 *
 * @param resources each as "policy NETWORK/NAME", "service NAME" or "dns NETWORK/NAME/TYPE"
 */
public record EffectsRequest(List<String> resources) {}
