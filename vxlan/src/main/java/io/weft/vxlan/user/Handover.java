package io.weft.vxlan.user;

import io.weft.vxlan.desired.DesiredTunnel;
import java.util.List;

/**
 * A tunnel as an encryptor that has stopped leaves it to the next, and to one only (INV-SEC-2).
 *
 * @param sent the last sequence number under its outbound key
 * @param received the highest under each of its inbound keys, in their order
 */
public record Handover(DesiredTunnel tunnel, long sent, List<Long> received) {}
