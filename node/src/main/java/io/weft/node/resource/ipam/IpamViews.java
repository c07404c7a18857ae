package io.weft.node.resource.ipam;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.IpamCheckView;
import io.weft.node.api.view.IpamFindingView;
import io.weft.node.api.view.SubnetUseView;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.check.AddressCheck;
import io.weft.overlay.check.AddressFinding;
import io.weft.overlay.check.AddressReport;
import io.weft.overlay.check.CheckInput;
import io.weft.overlay.check.SubnetUse;
import io.weft.security.identity.NodeId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Builds the API's views of address allocation. */
final class IpamViews {
  private IpamViews() {}

  /**
   * Takes a snapshot on the control thread. The result checks address allocation, on any thread.
   *
   * @param nowMillis Unix time
   * @throws ApiException of kind REFUSED until this host has a registry replica
   */
  static Supplier<IpamCheckView> check(HostQueries core, FreshnessView freshness, long nowMillis) {
    if (!core.registry().created()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "this host has not synchronized the registry yet; retry when 'weft status' shows it as"
              + " alive, or use another host");
    }
    var saved = core.registryCopy();
    var members = core.members();
    var endpoints = core.liveEndpoints();
    boolean inReach = core.registryInReach();
    return () -> {
      var input =
          new CheckInput(CoreClient.decode(saved), saved.index(), nowMillis, members, endpoints);
      return view(AddressCheck.check(input), saved.index(), inReach, freshness);
    };
  }

  static IpamCheckView view(
      AddressReport report, long registryIndex, boolean registryInReach, FreshnessView freshness) {
    return new IpamCheckView(
        registryIndex,
        registryInReach,
        report.subnets().stream().map(IpamViews::view).toList(),
        report.findings().stream().map(IpamViews::view).toList(),
        freshness.stale(),
        freshness.ageSeconds());
  }

  private static SubnetUseView view(SubnetUse use) {
    return new SubnetUseView(
        use.network(),
        use.subnet().toString(),
        use.blocks(),
        use.leased(),
        use.quarantined(),
        use.fenced(),
        use.free(),
        use.endpoints(),
        use.addresses());
  }

  private static IpamFindingView view(AddressFinding finding) {
    return new IpamFindingView(
        finding.kind().label(),
        finding.network(),
        text(finding.block()),
        text(finding.address()),
        finding.hosts().stream().map(NodeId::hex).toList(),
        finding.wrong(),
        finding.remedy());
  }

  private static @Nullable String text(@Nullable Object what) {
    return what == null ? null : what.toString();
  }
}
