package io.weft.node.lab;

import java.net.InetAddress;
import java.util.List;

/** Which versions of IP the wires of a lab carry. */
public enum Families {
  IPV4,
  IPV6,
  /** Both; left to themselves, agents take IPv4. */
  DUAL;

  /** Those of the two that the wires carry; first the one that agents take. */
  List<InetAddress> of(InetAddress four, InetAddress six) {
    return switch (this) {
      case IPV4 -> List.of(four);
      case IPV6 -> List.of(six);
      case DUAL -> List.of(four, six);
    };
  }
}
