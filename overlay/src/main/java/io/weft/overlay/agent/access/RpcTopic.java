package io.weft.overlay.agent.access;

import java.util.Optional;
import java.util.stream.Stream;

/** The requests between agents. Each needs a {@link PeerRule}. */
public enum RpcTopic {
  /** The explain request. Its wire name is empty, because it is the only topic in release 0.2. */
  EXPLAIN(""),
  VERIFY("verify"),
  FLOWS("flows"),
  NETWORK_USE("network-use"),
  PORT_USE("port-use"),
  ADMIN_COMMAND("admin-command"),
  SIGN_SVID("sign-svid"),
  CONFIRM_OWNERS("confirm-owners"),
  CATCH_UP("catch-up"),
  DISCOVERY_LABELS("discovery-labels");

  private final String wireName;

  RpcTopic(String wireName) {
    this.wireName = wireName;
  }

  public String wireName() {
    return wireName;
  }

  /** The topic with this wire name; empty for one that only a newer peer knows. */
  public static Optional<RpcTopic> named(String wireName) {
    return Stream.of(values()).filter(topic -> topic.wireName.equals(wireName)).findFirst();
  }
}
