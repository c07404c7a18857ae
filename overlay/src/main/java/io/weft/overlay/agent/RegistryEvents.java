package io.weft.overlay.agent;

import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.ip.IpPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Tells the operator what the registry has decided. */
final class RegistryEvents {
  private RegistryEvents() {}

  static void tell(HostContext context, RegistryMirror.Applied applied) {
    if (!(applied.result() instanceof CommandResult.Done done)) {
      return;
    }
    switch (applied.command()) {
      case RegistryCommand.CreateGenesis c ->
          context.event("cluster-created", c.cluster(), "by " + c.hostName());
      case RegistryCommand.RegisterHost c -> {
        // Said again by who wants to know how far the registry is: no event, and no line for ever.
        if (applied.changedHosts()) {
          context.event("host-registered", c.name(), "self-registered");
        }
      }
      case RegistryCommand.CreateNetwork c ->
          context.event("network-created", c.name(), "by request");
      case RegistryCommand.RemoveNetwork c ->
          context.event("network-removed", c.name(), "by request");
      case RegistryCommand.ApplyPolicy c ->
          context.event("policy-applied", c.policy().name(), "to network " + c.policy().network());
      case RegistryCommand.RemovePolicy c ->
          context.event("policy-removed", c.name(), "by request");
      case RegistryCommand.LeaseBlock c -> leases(context, done, _ -> true);
      case RegistryCommand.LeaseBlockAt c ->
          leases(context, done, lease -> lease.block().contains(c.address()));
      case RegistryCommand.RaiseFeatureLevel c ->
          context.event(
              "feature-level-raised", "level " + c.level(), "all active hosts support it");
      case RegistryCommand.LeaseAddress c ->
          context.event(
              "lease-granted",
              c.address().toString(),
              "%s to %s, by request".formatted(c.network(), c.host().shortForm()));
      case RegistryCommand.ReleaseAddress c ->
          context.event(
              "lease-released",
              c.address().toString(),
              "no longer used by an endpoint on its host");
      case RegistryCommand.ReclaimBlocks c -> reclaimed(context, c, done);
      case RegistryCommand.RestoreState _,
          RegistryCommand.Barrier _,
          RegistryCommand.FollowCa _ -> {}
      case RegistryCommand.ReleaseHost c ->
          context.event("lease-released", c.host().shortForm(), "the host is leaving");
      case RegistryCommand.FenceHost c ->
          context.event("host-removed", c.host().shortForm(), "removed by an operator");
      case RegistryCommand.CreateToken c -> context.event("token-created", c.id(), "by request");
      case RegistryCommand.UseToken c -> context.event("token-used", c.id(), "by " + c.hostName());
      case RegistryCommand.RevokeToken c -> context.event("token-revoked", c.id(), "by request");
      case RegistryCommand.SetWantedVoters c ->
          context.event("voters-chosen", names(c.voters()), "by the leader");
      case RegistryCommand.SetVoterPolicy c ->
          context.event("voters-policy", policy(c.policy()), "by request");
      case RegistryCommand.StoreWrappedCaKey c ->
          context.event("ca-key-shared", c.voter().shortForm(), "it is a voter");
      case RegistryCommand.RotateCa c ->
          context.event("ca-replaced", "rotation " + c.number(), "by request");
      case RegistryCommand.CreateService c ->
          context.event("service-created", c.name(), "by request");
      case RegistryCommand.RemoveService c ->
          context.event("service-removed", c.name(), "by request");
      case RegistryCommand.RevokeHost c ->
          context.event("host-revoked", c.host().shortForm(), "by request");
      case RegistryCommand.InstallGossipKey c ->
          context.event("gossip-key-installed", "key " + c.epoch(), "by request");
      case RegistryCommand.BeginTunnelEpoch _ ->
          context.event("tunnel-epoch-begun", "all hosts", "by request");
      case RegistryCommand.UseGossipKey c ->
          context.event("gossip-key-used", "key " + c.epoch(), "all hosts have it");
      case RegistryCommand.RemoveGossipKey c ->
          context.event("gossip-key-removed", "key " + c.epoch(), "no longer accepted");
    }
  }

  private static String policy(VoterPolicy policy) {
    if (!policy.pinned().isEmpty()) {
      return "pinned to " + names(policy.pinned());
    }
    return "%s, replaced after %d s"
        .formatted(
            policy.count() == 0 ? "automatic" : "automatic, " + policy.count(),
            policy.replaceAfterMillis() / 1000);
  }

  private static String names(List<NodeId> hosts) {
    return String.join(",", hosts.stream().map(NodeId::shortForm).toList());
  }

  private static void reclaimed(
      HostContext context, RegistryCommand.ReclaimBlocks command, CommandResult.Done done) {
    List<IpPrefix> refused = Holdings.ofOthers(command, done.answer());
    List<IpPrefix> granted = new ArrayList<>(command.blocks());
    granted.removeAll(refused);
    String host = command.host().shortForm();
    if (!granted.isEmpty()) {
      context.event("leases-reclaimed", host, "its endpoints are in " + granted);
    }
    if (!refused.isEmpty()) {
      context.event(
          "lease-conflict",
          host,
          "its endpoints are in %s, now leased to other hosts".formatted(refused));
    }
  }

  private static void leases(
      HostContext context, CommandResult.Done done, Predicate<Lease> requested) {
    if (done.answer() instanceof CommandResult.LeaseAnswer answer) {
      for (Lease lease : answer.leases().stream().filter(requested).toList()) {
        context.event(
            "lease-granted",
            lease.block().toString(),
            "%s to %s, fence %d"
                .formatted(lease.networkName(), lease.holder().shortForm(), lease.fence()));
      }
    }
  }
}
