package io.weft.node.api.view;

/** A join token to create, valid for {@code uses} joins. */
public record TokenRequest(long ttlMillis, int uses) {}
