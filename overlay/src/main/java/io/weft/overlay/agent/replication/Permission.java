package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.Requester;
import io.weft.overlay.request.Refusal;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/** Authorizes the commands that other hosts ask this voter to propose. */
final class Permission {
  private final RegistryReplica replica;
  private final PeerAccess access;

  Permission(RegistryReplica replica, PeerAccess access) {
    this.replica = replica;
    this.access = access;
  }

  /** Like {@link #refusal}, but also audits a worker's refused command. */
  @Nullable String check(NodeId from, byte[] command) {
    boolean worker = access.isWorker(from);
    // A worker that a recovery has lost would otherwise register, or still count, as an admin.
    String refusal =
        worker && !replica.view().isWorker(from)
            ? "the registry does not list this host as a worker, and registering without a token requires the admin role; run 'weft join --renew'"
            : refusal(replica.view(), from, command);
    if (worker && refusal != null) {
      access.audit(from, refusal);
    }
    return refusal;
  }

  /** Audits what only the state machine can refuse, such as a lease beyond the quota. */
  void committed(NodeId from, byte[] result) {
    try {
      if (access.isWorker(from)
          && ResultCodec.decode(result) instanceof Refused refused
          && refused.code() == RefusalCode.FORBIDDEN) {
        access.audit(from, refused.message());
      }
    } catch (MalformedRegistryException e) {
      throw new IllegalStateException("the state machine's result is malformed", e);
    }
  }

  /** Why the command is refused, or null when the member may ask for it. */
  static @Nullable String refusal(RegistryView view, NodeId from, byte[] command) {
    int limit =
        view.isWorker(from)
            ? RegistryLimits.MAX_WORKER_REQUEST_BYTES
            : RegistryLimits.MAX_REQUEST_BYTES;
    if (command.length > limit) {
      return "the command exceeds " + limit + " bytes";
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
