package io.weft.overlay.registry;

import static io.weft.overlay.registry.NetworkSetting.EGRESS_BANDWIDTH;
import static io.weft.overlay.registry.NetworkSetting.INGRESS_BANDWIDTH;

import io.weft.vxlan.desired.Bandwidth;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Values for some of the {@link NetworkSetting}s. An omitted setting has its default in a network,
 * and keeps its value in an update.
 *
 * @param values by the setting's name
 */
public record NetworkSettings(Map<String, Object> values) {
  public static final NetworkSettings NONE = new NetworkSettings(Map.of());

  public NetworkSettings {
    values = Collections.unmodifiableMap(new TreeMap<>(values));
  }

  public static <T> NetworkSettings of(NetworkSetting<T> setting, @Nullable T value) {
    return NONE.with(setting, value);
  }

  /** The stated value, or null. */
  public <T> @Nullable T get(NetworkSetting<T> setting) {
    return setting.type().cast(values.get(setting.name()));
  }

  /** The stated value, or else the default, which the setting must have. */
  public <T> T valueOf(NetworkSetting<T> setting) {
    return Objects.requireNonNullElse(get(setting), setting.byDefault());
  }

  /** {@link #valueOf} as text. */
  public String text(NetworkSetting<?> setting) {
    return setting.text(valueOf(setting));
  }

  public boolean states(NetworkSetting<?> setting) {
    return values.containsKey(setting.name());
  }

  /** The settings that have a value here, in the table's order. */
  public List<NetworkSetting<?>> stated() {
    return NetworkSetting.ALL.stream().filter(this::states).toList();
  }

  public Bandwidth bandwidth() {
    return new Bandwidth(valueOf(INGRESS_BANDWIDTH), valueOf(EGRESS_BANDWIDTH));
  }

  /** A copy with this value; null omits the setting. */
  public <T> NetworkSettings with(NetworkSetting<T> setting, @Nullable T value) {
    Map<String, Object> next = new TreeMap<>(values);
    next.compute(setting.name(), (_, _) -> value);
    return new NetworkSettings(next);
  }

  public NetworkSettings with(Bandwidth limits) {
    return with(INGRESS_BANDWIDTH, limits.ingressBitsPerSecond())
        .with(EGRESS_BANDWIDTH, limits.egressBitsPerSecond());
  }

  /** As {@link #with}, for text. Throws {@link IllegalArgumentException} if it is invalid. */
  public <T> NetworkSettings parse(NetworkSetting<T> setting, @Nullable String text) {
    return with(setting, text == null ? null : setting.parse(text));
  }

  /** These values, with those of {@code base} for the omitted settings. */
  public NetworkSettings orElse(NetworkSettings base) {
    Map<String, Object> next = new TreeMap<>(base.values);
    next.putAll(values);
    return new NetworkSettings(next);
  }

  public NetworkSettings without(Predicate<NetworkSetting<?>> omit) {
    Map<String, Object> next = new TreeMap<>(values);
    stated().stream().filter(omit).forEach(setting -> next.remove(setting.name()));
    return new NetworkSettings(next);
  }

  /** The canonical form, in which two networks that behave alike are equal. */
  public NetworkSettings withoutDefaults() {
    return without(setting -> valueOf(setting).equals(setting.byDefault()));
  }

  /** The update that turns a network with the {@code old} settings into one with these. */
  public NetworkSettings changesFrom(NetworkSettings old) {
    Map<String, Object> changes = new TreeMap<>();
    for (NetworkSetting<?> setting : NetworkSetting.ALL) {
      if (!valueOf(setting).equals(old.valueOf(setting))) {
        changes.put(setting.name(), valueOf(setting));
      }
    }
    return new NetworkSettings(changes);
  }

  /** What the stated values need. A refusal names the first of those with the highest level. */
  public Stream<Capability> requirements() {
    return stated().reversed().stream().map(setting -> setting.requirement(valueOf(setting)));
  }
}
