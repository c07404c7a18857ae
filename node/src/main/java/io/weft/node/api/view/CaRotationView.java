package io.weft.node.api.view;

import java.util.List;

/**
 * A rotation of the CA that has begun.
 *
 * @param fingerprint SHA-256 of the new CA's certificate, in hex
 * @param hosts names of those that get a certificate of it
 */
public record CaRotationView(String fingerprint, List<String> hosts) {}
