package io.weft.lab;

import java.util.SortedMap;
import java.util.TreeMap;

/** Classifies captured underlay packets, and searches them for plaintext. */
final class WireCount {
  /** Plaintext VXLAN, which must never appear. */
  static final String VXLAN = "vxlan-in-clear";

  private static final int ETHERNET_BYTES = 14;
  private static final int IPV4 = 0x0800;
  private static final int FRAGMENT_OFFSET = 0x1fff;
  private static final int IPV6 = 0x86dd;
  private static final int IPV6_BYTES = 40;
  private static final int TCP = 6;
  private static final int UDP = 17;
  private static final int ESP = 50;
  private static final int GOSSIP_PORT = 7940;
  private static final int ESP_PORT = 7942;
  private static final int VXLAN_PORT = 7943;

  private final byte[] sought;
  private final SortedMap<String, Long> packets = new TreeMap<>();
  private final SortedMap<String, Long> found = new TreeMap<>();

  /** An empty pattern disables the search. */
  WireCount(byte[] sought) {
    this.sought = sought.clone();
  }

  /** Counts only incoming frames, because the router sees each packet twice. */
  synchronized void add(FrameTap.Frame frame) {
    if (!frame.outgoing()) {
      String kind = frame.kind();
      packets.merge(kind, 1L, Long::sum);
      if (sought.length > 0 && frame.contains(sought)) {
        found.merge(kind, 1L, Long::sum);
      }
    }
  }

  static String kind(byte[] frame) {
    int type = u16(frame, 12);
    if (type == IPV4 && (u16(frame, ETHERNET_BYTES + 6) & FRAGMENT_OFFSET) != 0) {
      return "other"; // only the first fragment has ports
    }
    if (type == IPV4) {
      return kind(frame, u8(frame, ETHERNET_BYTES + 9), 4 * (u8(frame, ETHERNET_BYTES) & 0xf));
    }
    return type == IPV6 ? kind(frame, u8(frame, ETHERNET_BYTES + 6), IPV6_BYTES) : "other";
  }

  private static String kind(byte[] frame, int protocol, int headerBytes) {
    int ports = ETHERNET_BYTES + headerBytes;
    int from = u16(frame, ports);
    int to = u16(frame, ports + 2);
    return switch (protocol) {
      case ESP -> "esp";
      case UDP ->
          to == ESP_PORT || from == ESP_PORT
              ? "esp-in-udp"
              : to == VXLAN_PORT ? VXLAN : to == GOSSIP_PORT ? "gossip" : "other";
      case TCP -> to == GOSSIP_PORT || from == GOSSIP_PORT ? "links" : "other";
      default -> "other";
    };
  }

  private static int u8(byte[] frame, int at) {
    return at < frame.length ? frame[at] & 0xff : 0;
  }

  private static int u16(byte[] frame, int at) {
    return u8(frame, at) << 8 | u8(frame, at + 1);
  }

  synchronized WireView view(double seconds, long missed) {
    Long all = sought.length == 0 ? null : found.values().stream().reduce(0L, Long::sum);
    return new WireView(seconds, new TreeMap<>(packets), all, new TreeMap<>(found), missed);
  }
}
