package io.weft.node.api.view;

/**
 * A rotation of the CA that has begun.
 *
 * @param fingerprint SHA-256 of the new CA's certificate, in hex
 */
public record CaRotationView(String fingerprint) {}
