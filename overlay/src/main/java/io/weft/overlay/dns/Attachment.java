package io.weft.overlay.dns;

import java.net.InetAddress;
import java.util.Map;

/**
 * One of a container's networks as its engine sees it, whatever the driver. Names are lower-case.
 *
 * @param network the engine's name for it, which may differ from Weft's
 * @param address the container's address, which identifies a Weft network
 * @param links the container's private aliases ({@code --link}), and their targets
 * @param names the names of this host's containers, each with its Compose project or ""
 * @param swarm whether the engine also resolves names from other hosts, which it does not list
 */
public record Attachment(
    String network,
    InetAddress address,
    Map<String, String> links,
    Map<String, String> names,
    boolean swarm) {}
