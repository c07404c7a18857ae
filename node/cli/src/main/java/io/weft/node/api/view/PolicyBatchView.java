package io.weft.node.api.view;

import java.util.List;

/** Policies that are applied together. */
public record PolicyBatchView(List<PolicyView> policies) {}
