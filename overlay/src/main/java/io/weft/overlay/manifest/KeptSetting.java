package io.weft.overlay.manifest;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.format.Resource;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.overlay.registry.state.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A network's setting that a manifest omits, and that apply leaves at a value which a new network
 * would not get. Apply cannot reset it, because the registry does not record whether a command,
 * Compose or a manifest set it. Other resources' omitted keys return to their defaults.
 *
 * @param reset the value that restores the default; null if the setting is fixed at creation
 */
public record KeptSetting(String key, String value, @Nullable String reset) {
  public static List<KeptSetting> of(Resource.OfNetwork current, Resource.OfNetwork wanted) {
    List<KeptSetting> kept = fixed(current.settings(), wanted.settings());
    NetworkKind kind = current.settings().kind();
    NetworkSettings defaults =
        NetworkSettings.of(
            NetworkSetting.DOCKER_INTERFACES,
            DockerInterfaces.defaultFor(kind, FeatureLevel.OLDEST));
    for (NetworkSetting<?> setting : defaults.changesFrom(current.stated()).stated()) {
      if (!wanted.stated().states(setting)) {
        kept.add(
            new KeptSetting(
                setting.name(), current.stated().text(setting), defaults.text(setting)));
      }
    }
    return kept;
  }

  /** Omitting one of these keys lets the cluster choose, so any value that it might choose fits. */
  private static List<KeptSetting> fixed(CreateNetwork current, CreateNetwork wanted) {
    List<KeptSetting> kept = new ArrayList<>();
    IpPrefix subnet = Objects.requireNonNull(current.subnet());
    if (wanted.subnet() == null && SubnetPool.RANGES.stream().noneMatch(r -> r.contains(subnet))) {
      kept.add(fixed("subnet", subnet));
    }
    if (wanted.vni() == 0 && !RegistryLimits.isAutomaticVni(current.vni())) {
      kept.add(fixed("vni", current.vni()));
    }
    if (wanted.mtu() == 0 && current.mtu() != RegistryLimits.DEFAULT_MTU) {
      kept.add(fixed("mtu", current.mtu()));
    }
    if (wanted.hostBlockLength() == 0 && !current.hasDefaultHostBlock()) {
      kept.add(fixed("host-block", current.hostBlockLength()));
    }
    if (wanted.composeKey().isEmpty() && !current.composeKey().isEmpty()) {
      kept.add(fixed("compose-key", current.composeKey()));
    }
    return kept;
  }

  private static KeptSetting fixed(String key, Object value) {
    return new KeptSetting(key, value.toString(), null);
  }
}
