package io.weft.vxlan.desired;

import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state that routes replies to a client with a preserved address back through the host that it
 * called.
 *
 * @param backends the target ports of this host's backends, in rotation or not
 * @param remoteGateways by IPv4 address
 * @param routers the gateways to which a routed client's open TCP connection may move
 */
public record ReturnPaths(
    Map<MacAddress, List<PortRange>> backends,
    @Nullable MacAddress localGateway,
    Map<InetAddress, MacAddress> remoteGateways,
    List<MacAddress> routers) {}
