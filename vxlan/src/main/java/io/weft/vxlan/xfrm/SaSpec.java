package io.weft.vxlan.xfrm;

import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A security association to add: transport mode, AES-256-GCM with a 16-octet ICV, extended sequence
 * numbers, for UDP to one port between two hosts.
 *
 * @param source the sender's underlay address
 * @param destination the receiver's underlay address
 * @param udpPort destination port of what it protects: VXLAN's
 * @param keys SPI, key and salt
 * @param encapsulation ports when ESP travels in UDP; null for IP protocol 50
 * @param sender the only processor that sends with it (XFRMA_SA_PCPU); null for any, and inbound
 */
public record SaSpec(
    InetAddress source,
    InetAddress destination,
    int udpPort,
    SecurityAssociation keys,
    @Nullable UdpEncapsulation encapsulation,
    @Nullable Integer sender) {

  /** One for any processor. */
  public SaSpec(
      InetAddress source,
      InetAddress destination,
      int udpPort,
      SecurityAssociation keys,
      @Nullable UdpEncapsulation encapsulation) {
    this(source, destination, udpPort, keys, encapsulation, null);
  }

  /** This one, and then those of its processors, as the host with that address adds them. */
  List<SaSpec> withProcessors(InetAddress local) {
    List<SaSpec> all = new ArrayList<>(List.of(this));
    for (int i = 0; i < keys.processors(); i++) {
      Integer only = source.equals(local) ? i : null;
      all.add(new SaSpec(source, destination, udpPort, keys.ofProcessor(i), encapsulation, only));
    }
    return all;
  }
}
