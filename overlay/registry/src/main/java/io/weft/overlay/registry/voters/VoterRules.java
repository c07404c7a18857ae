package io.weft.overlay.registry.voters;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.voters.VoterCommands.SetVoterPolicy;
import io.weft.overlay.registry.voters.VoterCommands.SetWantedVoters;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rules for voters and their custody of the CA key. */
public final class VoterRules {

  private VoterRules() {}

  static CommandResult setVoters(RegistryData data, SetWantedVoters c) {
    TreeSet<NodeId> voters = new TreeSet<>(c.voters());
    if (voters.isEmpty() || voters.size() > RegistryLimits.MAX_VOTERS) {
      return Refusals.invalid(
          "%d voters are wanted; 1 to %d are possible"
              .formatted(voters.size(), RegistryLimits.MAX_VOTERS));
    }
    Refused bad = allKnown(data, c.voters());
    if (bad != null) {
      return bad;
    }
    data.wantedVoters.clear();
    data.wantedVoters.addAll(voters);
    withdrawCaKeys(data);
    return new Done(new Nothing());
  }

  private static @Nullable Refused allKnown(RegistryData data, List<NodeId> hosts) {
    for (NodeId host : hosts) {
      Refused bad = Refusals.knownAdmin(data, host);
      if (bad != null) {
        return bad;
      }
    }
    return null;
  }

  static CommandResult setPolicy(RegistryData data, SetVoterPolicy c) {
    VoterPolicy policy = c.policy();
    int count = policy.pinned().isEmpty() ? policy.count() : policy.pinned().size();
    boolean chosen = policy.count() == 0 && policy.pinned().isEmpty();
    if (!chosen && (count < 1 || count > RegistryLimits.MAX_VOTERS || count % 2 == 0)) {
      return Refusals.invalid(
          "there can be 1, 3, 5 or 7 voters, not %d: an even count adds no fault tolerance"
              .formatted(count));
    }
    if (policy.replaceAfterMillis() < RegistryLimits.MIN_REPLACE_AFTER_MILLIS
        || policy.replaceAfterMillis() > RegistryLimits.MAX_REPLACE_AFTER_MILLIS) {
      return Refusals.invalid("the delay before replacing a failed voter must be 10 s to 30 days");
    }
    Refused bad = allKnown(data, policy.pinned());
    if (bad != null) {
      return bad;
    }
    data.voterPolicy = policy;
    reviewStandby(data);
    return new Done(new Nothing());
  }

  /** Refuses to remove the only voter. */
  public static @Nullable Refused onlyVoter(RegistryData data, Host host) {
    return List.copyOf(data.wantedVoters).equals(List.of(host.id()))
        ? new Refused(
            RefusalCode.WRONG_PHASE,
            "host %s is the registry's only voter: run 'weft leave' on it, or join more hosts first"
                .formatted(host.name()))
        : null;
  }

  /**
   * Withdraws the CA key from former voters, except the standby, once every voter has it. Until
   * then, a former voter may be its only holder.
   */
  public static void withdrawCaKeys(RegistryData data) {
    if (data.wrappedCaKeys.keySet().containsAll(data.wantedVoters)) {
      data.wrappedCaKeys.keySet().retainAll(custodians(data));
    }
  }

  /** Withdraws the key from a standby that has departed or is no longer wanted. */
  public static void reviewStandby(RegistryData data) {
    if (Capability.CA_STANDBY.availableAt(data.featureLevel)) {
      withdrawCaKeys(data);
    }
  }

  /**
   * Whether a sole voter needs a standby for the CA key. Pinned voters get none, because the
   * operator has then decided which hosts are trusted with the key.
   */
  public static boolean wantsStandby(RegistryData data) {
    return Capability.CA_STANDBY.availableAt(data.featureLevel)
        && data.wantedVoters.size() == 1
        && data.voterPolicy.pinned().isEmpty();
  }

  public static Optional<NodeId> standby(RegistryData data) {
    if (!wantsStandby(data) || !data.wrappedCaKeys.keySet().containsAll(data.wantedVoters)) {
      return Optional.empty();
    }
    return data.wrappedCaKeys.keySet().stream()
        .filter(id -> !data.wantedVoters.contains(id) && Refusals.activeHost(data, id) == null)
        .findFirst();
  }

  /** The voters and the standby. */
  public static SortedSet<NodeId> custodians(RegistryData data) {
    TreeSet<NodeId> custodians = new TreeSet<>(data.wantedVoters);
    standby(data).ifPresent(custodians::add);
    return custodians;
  }
}
