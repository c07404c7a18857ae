package io.weft.overlay.agent.plan;

import io.weft.gossip.IpText;
import io.weft.overlay.planner.Finding;
import io.weft.security.identity.NodeId;
import java.util.function.Function;

/** Formats the planner's findings for operators. */
final class FindingText {
  private FindingText() {}

  /**
   * Describes a finding in one clause.
   *
   * @param name gives a host's display name
   */
  static String of(Finding finding, Function<NodeId, String> name) {
    return switch (finding) {
      case Finding.ForeignClaim f ->
          "%s advertises endpoint %s with %s, which is in a block of %s; it is ignored"
              .formatted(name.apply(f.claimant()), f.endpointId(), f.ip(), name.apply(f.holder()));
      case Finding.AddressConflict f ->
          "%s is claimed by endpoint %s of %s and by endpoint %s of %s; using the first"
              .formatted(
                  f.ip(),
                  f.winnerEndpoint(),
                  name.apply(f.winner()),
                  f.loserEndpoint(),
                  name.apply(f.loser()));
      case Finding.OutsideNetwork f ->
          "endpoint %s of %s has %s, which is outside its network; it is ignored"
              .formatted(f.endpointId(), name.apply(f.claimant()), f.ip());
      case Finding.UnknownNetwork f ->
          "network %s of a local endpoint is not in the registry; %s"
              .formatted(
                  f.networkId(),
                  f.kept()
                      ? "it keeps running as VNI " + f.vni()
                      : "it is skipped because another network uses its VNI " + f.vni());
      case Finding.NoTunnelAddress f ->
          "%s has endpoints but has not advertised a tunnel address yet"
              .formatted(name.apply(f.peer()));
      case Finding.StaleKeys f ->
          "the tunnel address of %s changed; negotiating new keys".formatted(name.apply(f.peer()));
      case Finding.MtuTooSmall f ->
          "the local tunnel MTU of %d bytes is too small for network %s"
              .formatted(f.innerMtu(), f.networkId());
      case Finding.MacConflict f ->
          "%s is the MAC of endpoint %s of %s and of endpoint %s of %s; using the first"
              .formatted(
                  f.mac(),
                  f.winnerEndpoint(),
                  name.apply(f.winner()),
                  f.loserEndpoint(),
                  name.apply(f.loser()));
      case Finding.SharedTunnelAddress f ->
          "%s and %s both advertise the tunnel address %s; using the first"
              .formatted(name.apply(f.winner()), name.apply(f.loser()), IpText.of(f.vtep()));
    };
  }
}
