package io.weft.vxlan.desired;

import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The encrypted path to one peer host.
 *
 * @param peer its name in forwarding entries: its underlay address, or an alias if the path is not
 *     home
 * @param udpPort the peer's port for ESP in UDP, 1..65535
 * @param encapsulation how ESP travels
 * @param inbound what we accept from the peer: those that are draining, and last the newest
 * @param outbound what we send with; null until keys are agreed, and then nothing is sent
 * @param path where its packets go first
 * @param expectsDetour whether the peer may be about to leave the default path
 * @param scope what a worker may send; null for an admin
 */
public record DesiredTunnel(
    InetAddress peer,
    int udpPort,
    Encapsulation encapsulation,
    List<SecurityAssociation> inbound,
    @Nullable SecurityAssociation outbound,
    TunnelPath path,
    boolean expectsDetour,
    @Nullable FrameScope scope) {

  /** A tunnel whose peer is not about to leave the default path. */
  public DesiredTunnel(
      InetAddress peer,
      int udpPort,
      Encapsulation encapsulation,
      List<SecurityAssociation> inbound,
      @Nullable SecurityAssociation outbound,
      TunnelPath path) {
    this(peer, udpPort, encapsulation, inbound, outbound, path, false, null);
  }

  /** A tunnel to the peer's home address. */
  public DesiredTunnel(
      InetAddress peer,
      int udpPort,
      Encapsulation encapsulation,
      List<SecurityAssociation> inbound,
      @Nullable SecurityAssociation outbound) {
    this(peer, udpPort, encapsulation, inbound, outbound, TunnelPath.HOME);
  }

  /** Checks the port, copies the list. */
  public DesiredTunnel {
    Objects.requireNonNull(peer);
    Objects.requireNonNull(encapsulation);
    inbound = List.copyOf(inbound);
    if (udpPort < 1 || udpPort > 0xffff) {
      throw new IllegalArgumentException("UDP port " + udpPort + " is not in 1..65535");
    }
  }

  /** A copy of this tunnel with the given security associations. */
  public DesiredTunnel withKeys(List<SecurityAssociation> in, @Nullable SecurityAssociation out) {
    return new DesiredTunnel(peer, udpPort, encapsulation, in, out, path, expectsDetour, scope);
  }

  /** Whether this host's kernel or encryptor sends and receives it as ESP in UDP. */
  public boolean usesUdp() {
    return encapsulation == Encapsulation.ESP_IN_UDP || path instanceof TunnelPath.Hop;
  }

  /** A copy of this tunnel on the given path, keeping its keys. */
  public DesiredTunnel withPath(TunnelPath next) {
    return new DesiredTunnel(
        peer, udpPort, encapsulation, inbound, outbound, next, expectsDetour, scope);
  }

  /** A copy of this tunnel that is ready to receive on any path. */
  public DesiredTunnel expectingDetour() {
    return new DesiredTunnel(peer, udpPort, encapsulation, inbound, outbound, path, true, scope);
  }

  public DesiredTunnel withScope(@Nullable FrameScope next) {
    return new DesiredTunnel(
        peer, udpPort, encapsulation, inbound, outbound, path, expectsDetour, next);
  }

  /** Whether the peer's packets are accepted in UDP, from any source. */
  public boolean acceptsDetour() {
    return expectsDetour || path instanceof TunnelPath.Hop;
  }
}
