package io.weft.node.api.internal;

import io.weft.node.api.internal.Wire.PolicyView;
import java.util.List;

/** Policies that are applied together. */
public record PolicyBatchView(List<PolicyView> policies) {}
