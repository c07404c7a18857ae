package io.weft.overlay.agent;

import io.weft.overlay.registry.RegistryCommand;

/**
 * What whoever asked may do about a command that was sent and not confirmed in time: a voter may
 * have it in its log, so it may yet be committed, and nobody can take it back.
 */
final class OpenOutcome {
  private OpenOutcome() {}

  /** How to find out, and whether it may be asked for again. */
  static String advice(RegistryCommand command) {
    return switch (command) {
      case RegistryCommand.CreateNetwork _ ->
          "check with 'weft networks'; retrying cannot create a duplicate";
      case RegistryCommand.RemoveNetwork _ -> "check with 'weft networks'; it is safe to retry";
      case RegistryCommand.ApplyPolicy _, RegistryCommand.RemovePolicy _ ->
          "check with 'weft policy ls'; it is safe to retry";
      case RegistryCommand.LeaseBlock _, RegistryCommand.LeaseBlockAt _ ->
          "check with 'weft leases' whether this host got a block; it is safe to retry";
      case RegistryCommand.LeaseAddress _ ->
          "check with 'weft leases' whether this host got the address; it is safe to retry";
      case RegistryCommand.ReleaseHost _ ->
          "check with 'weft leases'; the host leaves once its blocks are released";
      case RegistryCommand.CreateToken _ ->
          "the token was never shown and cannot be used, so create another";
      case RegistryCommand.UseToken _ ->
          "check with 'weft events' on a member whether the token was used; a retry uses it again";
      case RegistryCommand.FenceHost _, RegistryCommand.RevokeHost _ ->
          "check with 'weft leases' whether the host's blocks are fenced; it is safe to retry";
      case RegistryCommand.SetVoterPolicy _ -> "check with 'weft voters'; it is safe to retry";
      case RegistryCommand.CreateService _, RegistryCommand.RemoveService _ ->
          "check with 'weft service ls'; it is safe to retry";
      case RegistryCommand.InstallGossipKey _, RegistryCommand.RotateCa _ ->
          "check with 'weft keys' whether a rotation is in progress; retrying cannot start a"
              + " second one";
      case RegistryCommand.RevokeToken _,
          RegistryCommand.Barrier _,
          RegistryCommand.RaiseFeatureLevel _,
          RegistryCommand.FollowCa _,
          RegistryCommand.CreateGenesis _,
          RegistryCommand.RegisterHost _,
          RegistryCommand.SetWantedVoters _,
          RegistryCommand.StoreWrappedCaKey _,
          RegistryCommand.UseGossipKey _,
          RegistryCommand.RemoveGossipKey _,
          RegistryCommand.BeginTunnelEpoch _,
          RegistryCommand.ReclaimBlocks _,
          RegistryCommand.ReleaseAddress _,
          RegistryCommand.RestoreState _ ->
          "check with 'weft events'; it is safe to retry";
    };
  }
}
