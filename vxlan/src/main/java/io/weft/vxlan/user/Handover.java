package io.weft.vxlan.user;

import io.weft.vxlan.desired.DesiredTunnel;
import java.util.List;

/**
 * A tunnel's state, passed from a stopped encryptor to exactly one successor (INV-SEC-2).
 *
 * @param sent the last outbound sequence number
 * @param received the highest sequence number of each inbound SA, in order
 */
public record Handover(DesiredTunnel tunnel, long sent, List<Long> received) {}
