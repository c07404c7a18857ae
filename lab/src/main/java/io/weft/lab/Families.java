package io.weft.lab;

import java.net.InetAddress;
import java.util.List;

/** The IP families of a lab's underlay. */
public enum Families {
  IPV4,
  IPV6,
  /** Both; agents prefer IPv4. */
  DUAL;

  /** The arguments for the enabled families, the preferred one first. */
  List<InetAddress> of(InetAddress four, InetAddress six) {
    return switch (this) {
      case IPV4 -> List.of(four);
      case IPV6 -> List.of(six);
      case DUAL -> List.of(four, six);
    };
  }
}
