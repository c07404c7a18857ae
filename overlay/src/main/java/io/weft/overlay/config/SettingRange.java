package io.weft.overlay.config;

import io.weft.overlay.input.Durations;
import java.util.List;

/** The documented range of a number, size, duration (in milliseconds) or flag (0 or 1). */
public final class SettingRange {
  private final ConfigKey key;
  private final long min;
  private final long max;

  private SettingRange(ConfigKey key, long min, long max) {
    this.key = key;
    this.min = min;
    this.max = max;
  }

  /** Every configuration key, with or without a range. */
  public static List<String> keys() {
    return Schema.KEYS.stream().map(ConfigKey::path).toList();
  }

  public static SettingRange of(String path) {
    ConfigKey key =
        Schema.KEYS.stream().filter(each -> each.path().equals(path)).findFirst().orElseThrow();
    return switch (key.type()) {
      case ValueType.Whole(int min, int max) -> new SettingRange(key, min, max);
      case ValueType.Size size -> new SettingRange(key, size.min(), size.max());
      case ValueType.Duration(long min, long max) -> new SettingRange(key, min, max);
      case ValueType.Flag _ -> new SettingRange(key, 0, 1);
      default -> throw new IllegalArgumentException(path + " has no range");
    };
  }

  public long min() {
    return min;
  }

  public long max() {
    return max;
  }

  public long defaultValue() {
    return parse(key.defaultItems().getFirst());
  }

  public long parse(String text) {
    return switch (key.type().read(List.of(text))) {
      case ValueType.Read.Good(Boolean flag) -> flag ? 1 : 0;
      case ValueType.Read.Good(Object number) -> ((Number) number).longValue();
      case ValueType.Read.Bad(String why) ->
          throw new IllegalArgumentException(key.path() + ": " + why);
    };
  }

  public String format(long value) {
    return switch (key.type()) {
      case ValueType.Size _ -> value + "B";
      case ValueType.Duration _ -> Durations.format(value);
      case ValueType.Flag _ -> String.valueOf(value != 0);
      default -> String.valueOf(value);
    };
  }
}
