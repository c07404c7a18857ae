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
          "'weft networks' shows if it is there, and asking again cannot make it twice";
      case RegistryCommand.RemoveNetwork _ ->
          "'weft networks' shows if it is gone, and asking again does no harm";
      case RegistryCommand.ApplyPolicy _, RegistryCommand.RemovePolicy _ ->
          "'weft policy ls' shows if it is so, and asking again does no harm";
      case RegistryCommand.LeaseBlock _, RegistryCommand.LeaseBlockAt _ ->
          "'weft leases' shows if this host got a block, and asking again does no harm";
      case RegistryCommand.LeaseAddress _ ->
          "'weft leases' shows if this host got the address, and asking again does no harm";
      case RegistryCommand.ReleaseHost _ -> "'weft leases' shows it, and the host leaves then";
      case RegistryCommand.CreateToken _ ->
          "a token that nobody was shown lets nobody in, so ask for another";
      case RegistryCommand.UseToken _ ->
          "'weft events' of a member shows if the token was used, and a further try uses it again";
      case RegistryCommand.FenceHost _, RegistryCommand.RevokeHost _ ->
          "'weft leases' shows if the host's blocks are fenced, and asking again does no harm";
      case RegistryCommand.SetVoterPolicy _ ->
          "'weft voters' shows if it is so, and asking again does no harm";
      case RegistryCommand.CreateService _, RegistryCommand.RemoveService _ ->
          "'weft service ls' shows it, and asking again does no harm";
      case RegistryCommand.InstallGossipKey _, RegistryCommand.RotateCa _ ->
          "'weft keys' shows if a rotation is under way, and asking again cannot make two";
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
          "'weft events' shows it, and asking again does no harm";
    };
  }
}
