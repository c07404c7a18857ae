package io.weft.overlay.endpoint;

import java.net.InetAddress;

/**
 * The address last assigned in a network, per family. The next search starts after it, so that a
 * released address stays unused for as long as possible.
 */
public record LastGiven(String networkId, InetAddress address) {}
