package io.weft.node.api.view;

/** The policy of this name is gone. */
public record RemovedPolicyView(String name) {}
