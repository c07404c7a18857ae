package io.weft.runtimes.docker.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.NetworkOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a new Docker network against the Weft network that it would join. A difference is refused
 * and not applied, because one host's outdated Compose file must not change the whole cluster.
 */
record NetworkComparison(EngineNetwork docker, Network network) {
  /**
   * One setting that differs, with the flag of {@code weft network update} that sets it, if any.
   */
  private record Difference(String setting, Object wanted, @Nullable Object actual, String flag) {
    String text() {
      return "%s is %s, not %s"
          .formatted(setting, Objects.requireNonNullElse(actual, "unset"), wanted);
    }
  }

  /**
   * Throws a refusal that names the differences and the command that applies them.
   *
   * @param automatic whether the driver chose a subnet, not the user
   */
  void requireMatch(Predicate<IpPrefix> automatic) {
    List<Difference> found =
        Stream.of(kind(), subnets(automatic), options()).flatMap(List::stream).toList();
    if (found.isEmpty()) {
      return;
    }
    String remedy =
        found.stream().anyMatch(d -> d.flag().isEmpty())
            ? "remove its containers on every host and run 'weft network rm %s', which also removes its policies and services"
                .formatted(network.name())
            : (docker.kind() == network.kind() ? "" : "stop its containers on every host and ")
                + "run 'weft network update %s %s'"
                    .formatted(
                        network.name(),
                        String.join(" ", found.stream().map(Difference::flag).toList()));
    throw new ApiException(
        ErrorKind.REFUSED,
        "Weft network '%s' differs from this Docker network (%s); to apply the change, %s; to drop it, %s"
            .formatted(
                network.name(),
                String.join("; ", found.stream().map(Difference::text).toList()),
                remedy,
                docker.composeKey().isEmpty()
                    ? "run 'docker network rm %s'".formatted(docker.name())
                    : "correct the Compose file and run 'docker compose down'"));
  }

  private List<Difference> kind() {
    if (docker.kind() == NetworkKind.POOL || docker.kind() == network.kind()) {
      return List.of();
    }
    if (network.kind() == NetworkKind.POOL) {
      return List.of(new Difference("kind", docker.kind().text(), network.kind().text(), ""));
    }
    boolean internal = docker.kind() == NetworkKind.INTERNAL;
    String flag = internal ? "--internal" : "--internal=false";
    return List.of(new Difference("internal", internal, !internal, flag));
  }

  private List<Difference> subnets(Predicate<IpPrefix> automatic) {
    List<Difference> found = new ArrayList<>();
    for (IpPrefix range : docker.subnets()) {
      IpPrefix actual = range.isIpv6() ? network.subnet6() : network.subnet();
      // Other drivers route by Docker's subnet, so only Weft's can work with a placeholder.
      boolean any = docker.kind() != NetworkKind.POOL && automatic.test(range);
      if (actual == null || !(any || range.equals(actual))) {
        found.add(
            new Difference(range.isIpv6() ? "the IPv6 subnet" : "the subnet", range, actual, ""));
      }
    }
    return found;
  }

  private List<Difference> ranges() {
    AddressRanges wanted = docker.addressRanges();
    AddressRanges actual = network.ranges();
    return List.of(
        fixed("ip_range", wanted.range(), actual.range()),
        fixed("the IPv6 ip_range", wanted.range6(), actual.range6()),
        fixed("aux_addresses", wanted.auxiliary(), actual.auxiliary()));
  }

  private static Difference fixed(
      String setting, @Nullable Object wanted, @Nullable Object actual) {
    return new Difference(
        setting,
        Objects.requireNonNullElse(wanted, "unset"),
        Objects.requireNonNullElse(actual, "unset"),
        "");
  }

  private List<Difference> options() {
    NetworkOptions given = docker.options();
    // In the file that defines the network, omitting an option asks for its default.
    boolean defines =
        given.network() == null
            && !docker.composeKey().isEmpty()
            && docker.composeKey().equals(network.composeKey());
    List<Difference> all = new ArrayList<>();
    if (defines && network.subnet6() != null) {
      all.add(
          new Difference(
              "enable_ipv6", docker.ranges().stream().anyMatch(IpPrefix::isIpv6), true, ""));
    }
    if (given.mtu() != 0 || defines) {
      all.add(
          new Difference(
              "mtu",
              given.mtu() != 0 ? given.mtu() : RegistryLimits.DEFAULT_MTU,
              network.mtu(),
              ""));
    }
    if (given.reserve() != null || (defines && network.reserved() != null)) {
      all.add(
          new Difference(
              "reserve",
              Objects.requireNonNullElse(given.reserve(), "unset"),
              network.reserved(),
              ""));
    }
    if (defines || !docker.addressRanges().isEmpty()) {
      all.addAll(ranges());
    }
    if (given.vni() != 0) {
      all.add(new Difference("vni", given.vni(), network.vni(), ""));
    }
    if (given.hostBlock() != 0) {
      all.add(new Difference("host-block", given.hostBlock(), network.hostBlockLength(), ""));
    }
    for (NetworkSetting<?> setting : given.settings().stated()) {
      Object value = given.settings().valueOf(setting);
      if (setting.equals(NetworkSetting.LABEL_SERVICES) && value.equals(true)) {
        continue; // the driver turns them on
      }
      String wanted = setting.text(value);
      String flag =
          value.equals(false) ? "--no-" + setting.name() : "--" + setting.name() + " " + wanted;
      all.add(new Difference(setting.name(), wanted, network.settings().text(setting), flag));
    }
    return all.stream().filter(d -> !d.wanted().equals(d.actual())).toList();
  }
}
