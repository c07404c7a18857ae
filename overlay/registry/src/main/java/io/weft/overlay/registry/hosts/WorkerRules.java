package io.weft.overlay.registry.hosts;

import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules of {@link WorkerCommands}. */
final class WorkerRules {
  private static final int MAX_REGION_CHARS = 256;

  private WorkerRules() {}

  static CommandResult approve(RegistryData data, WorkerCommands.Approve c) {
    Host host = data.hosts.get(c.host());
    if (host == null) {
      return Refusals.unknown(c.host());
    }
    if (!host.grant().isWorker()) {
      return Refusals.invalid("host " + host.name() + " is an admin and needs no approval");
    }
    Set<Approval> next = new LinkedHashSet<>(host.approvals());
    for (Approval approval : c.approvals()) {
      Refused bad = c.withdraw() ? mayWithdraw(host, approval) : mayApprove(data, host, approval);
      if (bad != null) {
        return bad;
      }
      boolean _ = c.withdraw() ? next.remove(approval) : next.add(approval);
    }
    if (next.size() > Approval.MAX_PER_HOST) {
      return new Refused(
          RefusalCode.LIMIT,
          "a host has at most %d approvals; approve wider subnets"
              .formatted(Approval.MAX_PER_HOST));
    }
    data.put(host.withApprovals(List.copyOf(next)));
    return new Done(new CommandResult.Nothing());
  }

  private static @Nullable Refused mayWithdraw(Host host, Approval approval) {
    return host.approvals().contains(approval)
        ? null
        : new Refused(
            RefusalCode.UNKNOWN,
            "host %s has no approval '%.200s'; see 'weft node approvals'"
                .formatted(host.name(), approval.option()));
  }

  private static @Nullable Refused mayApprove(RegistryData data, Host host, Approval approval) {
    return switch (approval) {
      case Approval.Gateway(var region) ->
          region.isEmpty() || region.length() > MAX_REGION_CHARS
              ? Refusals.invalid("a region has 1 to " + MAX_REGION_CHARS + " characters")
              : null;
      case Approval.Route route when data.networks.named(route.network()) == null ->
          Refusals.noNetwork(data, route.network());
      case Approval.Route route ->
          host.grant().scope().allowsNetwork(route.network())
              ? null
              : Refusals.invalid(
                  "network %s is outside the scope of host %s; widen it with 'weft node demote'"
                      .formatted(route.network(), host.name()));
    };
  }

  static CommandResult renew(RegistryData data, WorkerCommands.RenewHost c) {
    Host host = ephemeral(data, c.host());
    if (host == null) {
      return new Refused(RefusalCode.WRONG_PHASE, "the host was removed, or is not ephemeral");
    }
    data.putUnannounced(host.renewed(data.sequence)); // not a change that watchers need
    return new Done(new CommandResult.Nothing());
  }

  static CommandResult expire(RegistryData data, WorkerCommands.ExpireHost c) {
    Host host = ephemeral(data, c.host());
    return host == null || host.renewal() != c.renewal()
        ? new Refused(RefusalCode.CONFLICT, "the host has renewed, left or been promoted")
        : HostRules.fence(data, new HostCommands.FenceHost(host.id()));
  }

  private static @Nullable Host ephemeral(RegistryData data, NodeId id) {
    Host host = data.hosts.get(id);
    return host != null && host.state() == HostState.ACTIVE && host.grant().isEphemeral()
        ? host
        : null;
  }
}
