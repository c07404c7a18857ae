package io.weft.node.api.view;

import java.util.List;

/**
 * The CA that has signed this node's certificate.
 *
 * @param fingerprint SHA-256 of its certificate, in hex
 * @param expires when, in ISO 8601
 * @param waitingFor names of the hosts that a rotation waits for; empty when none is under way
 */
public record CaView(String fingerprint, String expires, List<String> waitingFor) {}
