package io.weft.runtimes.docker.firewall;

import java.util.List;
import java.util.Map;

/** A kind of packet between a container and something that is not on its network. */
enum Flow {
  OUTBOUND(true, "new", "unicast", "prerouting", "forward", "postrouting"),
  TO_HOST(true, "new", "local", "prerouting", "input"),
  // In prerouting, these two still have the host's address.
  REPLY(false, "established", "unicast", "forward", "postrouting"),
  TO_PUBLISHED_PORT(false, "dnat", "unicast", "forward", "postrouting");

  private final boolean fromContainer;
  private final String state;
  private final String destinationType;
  private final String hooks;

  Flow(boolean fromContainer, String state, String destinationType, String... hooks) {
    this.fromContainer = fromContainer;
    this.state = state;
    this.destinationType = destinationType;
    this.hooks = String.join(" ", hooks);
  }

  /** The field that has the container's bridge. */
  String device() {
    return fromContainer ? Condition.IN : Condition.OUT;
  }

  /** The field that has the container's address. */
  String address() {
    return fromContainer ? Condition.SOURCE : Condition.DESTINATION;
  }

  String peerDevice() {
    return fromContainer ? Condition.OUT : Condition.IN;
  }

  String peerAddress() {
    return fromContainer ? Condition.DESTINATION : Condition.SOURCE;
  }

  /** The fields that all packets of this flow share. */
  Map<String, Value> fixed(boolean ipv6) {
    return Map.of(
        Condition.FAMILY, new Value.Name(ipv6 ? "ipv6" : "ipv4"),
        Condition.STATE, new Value.Name(state),
        Condition.DESTINATION_TYPE, new Value.Name(destinationType));
  }

  boolean passes(HostChain chain, boolean ipv6) {
    if (chain.family().equals("bridge")) { // a routed packet is delivered to the bridge itself
      return fromContainer && List.of("prerouting", "input").contains(chain.hook());
    }
    return List.of("inet", ipv6 ? "ip6" : "ip").contains(chain.family())
        && hooks.contains(chain.hook())
        && (fromContainer || !chain.isNat());
  }
}
