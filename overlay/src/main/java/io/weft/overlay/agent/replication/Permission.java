package io.weft.overlay.agent.replication;

import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.Requester;
import io.weft.overlay.request.Refusal;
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
    String refusal = new Requester(view, from).refusal(asked);
    return refusal != null ? refusal : FeatureLevel.refusal(asked, view.featureLevel());
  }

  /** Why a worker's own command cannot succeed, or null. */
  static @Nullable Refusal ofWorker(RegistryView view, NodeId self, RegistryCommand command) {
    String refusal =
        view.isWorker(self) && view.active(self)
            ? new Requester(view, self).refusal(command)
            : null;
    return refusal == null ? null : new Refusal(Refusal.Kind.FORBIDDEN, refusal);
  }
}
