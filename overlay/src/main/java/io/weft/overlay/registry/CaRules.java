package io.weft.overlay.registry;

import io.weft.overlay.registry.CaCommands.FollowCa;
import io.weft.overlay.registry.CaCommands.RotateCa;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rules for CA rotation: one at a time, and no joins or leaves meanwhile. */
final class CaRules {
  private CaRules() {}

  static CommandResult rotate(RegistryData data, RotateCa c) {
    Refused bad = underWay(data);
    bad = bad != null ? bad : Refusals.blob("the CA certificate", c.certificate());
    bad = bad != null ? bad : Refusals.blob("the former CA's signature", c.endorsement());
    for (Blob key : c.keys().values()) {
      bad = bad != null ? bad : Refusals.blob("the sealed CA key", key);
    }
    if (bad != null) {
      return bad;
    }
    if (data.isYoung()) {
      return Refusals.recovering(
          data, "hosts that have not re-registered would be locked out; retry in %d s");
    }
    List<NodeId> hosts =
        data.hosts.values().stream()
            .filter(h -> h.state() == HostState.ACTIVE)
            .map(Host::id)
            .toList();
    if (!hosts.containsAll(data.wantedVoters)
        || c.number() != data.caRotation.number() + 1
        || !c.keys().keySet().containsAll(data.wantedVoters)
        || !VoterRules.custodians(data).containsAll(c.keys().keySet())) {
      return new Refused(RefusalCode.CONFLICT, "the CA or the voters changed concurrently; retry");
    }
    data.caRotation =
        new CaRotation(
            c.number(), Objects.requireNonNull(data.caCertificate), c.endorsement(), hosts, hosts);
    data.caCertificate = c.certificate();
    data.wrappedCaKeys.clear();
    data.wrappedCaKeys.putAll(c.keys());
    data.revocations.caRotationBegan();
    data.tokens.clear(); // they name the former CA
    return new Done(new Nothing());
  }

  static CommandResult follow(RegistryData data, FollowCa c) {
    if (c.number() == data.caRotation.number()) {
      advance(data, c.host(), c.renewed());
    }
    return new Done(new Nothing());
  }

  static void advance(RegistryData data, NodeId host, boolean renewed) {
    boolean underWay = data.caRotation.isUnderWay();
    data.caRotation = data.caRotation.followedBy(host, renewed);
    if (underWay && !data.caRotation.isUnderWay()) {
      data.revocations.caRotationEnded();
    }
  }

  /** A holder of the old key could forge a certificate and exchange it for a new one. */
  static @Nullable Refused underWay(RegistryData data) {
    return data.caRotation.isUnderWay()
        ? new Refused(
            RefusalCode.WRONG_PHASE,
            "the CA is being replaced; retry afterwards ('weft keys' lists the pending hosts)")
        : null;
  }
}
