package io.weft.overlay.agent.replication;

import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.Requester;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/** Authorizes the commands that other hosts ask this voter to propose. */
final class Permission {
  private Permission() {}

  /** Why the command is refused, or null when the member may ask for it. */
  static @Nullable String refusal(RegistryView view, NodeId from, byte[] command) {
    if (command.length > RegistryLimits.MAX_COMMAND_BYTES) {
      return "the command exceeds " + RegistryLimits.MAX_COMMAND_BYTES + " bytes";
    }
    RegistryCommand asked;
    try {
      asked = RegistryCodec.decode(command).command();
    } catch (MalformedRegistryException e) {
      return "a malformed command";
    }
    return asked.permits(new Requester(view, from))
        ? FeatureLevel.refusal(asked, view.featureLevel())
        : "host %s is not authorized to request %s"
            .formatted(from.shortForm(), asked.getClass().getSimpleName());
  }
}
