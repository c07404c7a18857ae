package io.weft.runtimes.docker.containers;

import tools.jackson.databind.JsonNode;

/**
 * How a container uses its network namespace.
 *
 * @param netAdmin whether it can configure its interfaces and its firewall
 * @param ownStack whether its runtime, such as gVisor or Kata, copies the interfaces into another
 *     network stack. That stack sees no later change in the namespace
 */
public record NetworkAccess(boolean netAdmin, boolean ownStack) {

  static NetworkAccess of(JsonNode details) {
    JsonNode config = details.path("HostConfig");
    return new NetworkAccess(
        config.path("Privileged").asBoolean(false)
            || config
                .path("CapAdd")
                .valueStream()
                .anyMatch(added -> added.asString("").matches("(?i)(CAP_)?(NET_ADMIN|ALL)")),
        config.path("Runtime").asString("").matches("(?i).*(runsc|gvisor|kata).*"));
  }
}
