package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * An interface on an overlay network.
 *
 * @param network the name of its network
 * @param ip its address without prefix length (IPv4 where it has one)
 * @param ip6 its IPv6 address if dual-stack, else null
 * @param host its host's ID, 64 hex digits
 * @param aliases additional DNS names
 * @param runtime what manages it: attach, host or docker; null for another host's endpoint
 * @param allowedAddresses additional CIDRs that it may use
 * @param ports its exposed ports, such as tcp/80
 * @param published the host ports that Weft forwards to a local endpoint, as in {@code docker ps}
 * @param ingressBandwidth with {@code egressBandwidth}, its effective limit, such as "10mbit"; null
 *     if unlimited
 */
public record EndpointView(
    String id,
    String name,
    String network,
    String ip,
    @Nullable String ip6,
    String mac,
    String host,
    SortedMap<String, String> labels,
    List<String> aliases,
    @Nullable String runtime,
    List<String> allowedAddresses,
    List<String> ports,
    List<String> published,
    @Nullable String ingressBandwidth,
    @Nullable String egressBandwidth) {}
