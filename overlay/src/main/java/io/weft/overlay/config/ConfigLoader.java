package io.weft.overlay.config;

import io.weft.overlay.config.ConfigResult.Invalid;
import io.weft.overlay.config.ConfigResult.Valid;
import io.weft.overlay.config.EffectiveConfig.Entry;
import io.weft.overlay.config.ValueType.Read;
import io.weft.overlay.input.Fields;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.Nearest;
import io.weft.overlay.input.YamlDocument;
import io.weft.overlay.input.YamlNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges defaults, saved settings, the file, {@code WEFT_...} variables and flags, in increasing
 * precedence, and reports all errors together. Performs no I/O.
 */
public final class ConfigLoader {
  /** The limit on reported errors. A file with more errors is probably not a configuration. */
  private static final int MAX_ERRORS = 100;

  private final List<ConfigError> errors = new ArrayList<>();
  private final SortedMap<String, Setting> settings = new TreeMap<>();

  record Setting(Object value, String text, Origin origin) {}

  /** A file's name and content. */
  public record Source(String file, String text) {}

  private ConfigLoader() {}

  /**
   * Loads a configuration.
   *
   * @param file the name used in errors
   * @param text the file's content, or null if there is none
   * @param environment unrelated variables are ignored
   */
  public static ConfigResult load(
      String file,
      @Nullable String text,
      Map<String, String> environment,
      Map<String, String> flags) {
    return load(file, text, environment, flags, _ -> Optional.empty());
  }

  /**
   * Reads a configuration on top of saved settings.
   *
   * @param saved finds the settings saved in a data directory
   */
  public static ConfigResult load(
      String file,
      @Nullable String text,
      Map<String, String> environment,
      Map<String, String> flags,
      Function<Path, Optional<Source>> saved) {
    ConfigLoader loader = new ConfigLoader();
    for (ConfigKey key : Schema.KEYS) {
      loader.set(key, key.defaultItems(), new Origin.Default());
    }
    if (text != null) {
      loader.file(file, text);
    }
    loader.environment(new TreeMap<>(environment));
    loader.flags(new TreeMap<>(flags));
    saved
        .apply(Path.of(Objects.requireNonNull(loader.settings.get("dataDir")).text()))
        .ifPresent(loader::replaceDefaults);
    if (!loader.errors.isEmpty()) {
      return new Invalid(loader.errors);
    }
    loader.errors.addAll(Combinations.check(loader.settings));
    return loader.errors.isEmpty() ? new Valid(loader.effective()) : new Invalid(loader.errors);
  }

  public static WeftConfig defaults() {
    return switch (load("", null, Map.of(), Map.of())) {
      case Valid valid -> valid.config().config();
      case Invalid invalid -> throw new AssertionError("invalid default: " + invalid.errors());
    };
  }

  private void replaceDefaults(Source source) {
    ConfigLoader saved = new ConfigLoader();
    saved.file(source.file(), source.text());
    errors.addAll(saved.errors);
    settings.replaceAll((path, current) ->
        current.origin() instanceof Origin.Default
            ? saved.settings.getOrDefault(path, current)
            : current);
  }

  private void file(String file, String text) {
    try {
      switch (YamlDocument.parse(text).root()) {
        case YamlNode.Mapping root -> section(file, root, "", new TreeMap<>());
        case YamlNode.Nothing _ -> {}
        case YamlNode other ->
            throw new InputException(
                other.line(),
                "the configuration must consist of 'key: value' lines, with a space after the colon");
      }
    } catch (InputException e) {
      errors.add(new ConfigError(new Origin.FileLine(file, e.line()), "", e.getMessage()));
    }
  }

  private void section(
      String file, YamlNode.Mapping section, String prefix, Map<String, Integer> lines) {
    for (YamlNode.Entry entry : section.entries()) {
      String path = prefix + entry.key();
      if (errors.size() >= MAX_ERRORS) {
        throw new InputException(entry.line(), "too many errors; the rest was not checked");
      }
      if (path.equals("Network") && entry.value() instanceof YamlNode.Scalar) {
        throw new InputException(
            entry.line(),
            "this looks like a Flannel configuration: use 'weft network create NAME --from-flannel FILE'");
      }
      boolean isSection = Schema.sections().contains(path);
      if (isSection && entry.value() instanceof YamlNode.Mapping inner) {
        section(file, inner, path + ".", lines);
      } else if (!isSection || !(entry.value() instanceof YamlNode.Nothing)) {
        Origin origin = new Origin.FileLine(file, entry.line());
        Integer before = lines.putIfAbsent(path, entry.line());
        if (before != null) {
          errors.add(
              new ConfigError(origin, path, "is already set on line " + before + "; keep one"));
        } else {
          Schema.find(path)
              .ifPresentOrElse(
                  key -> value(key, entry.value(), origin), () -> unknown(path, origin));
        }
      }
    }
  }

  private void value(ConfigKey key, YamlNode value, Origin origin) {
    String problem = value instanceof YamlNode.Nothing ? "has no value; it must be " : "must be ";
    key.itemsOf(value)
        .ifPresentOrElse(
            items -> set(key, items, origin),
            () ->
                errors.add(
                    new ConfigError(
                        origin,
                        key.path(),
                        problem + key.type().allowed() + shapeHint(key, value))));
  }

  private static String shapeHint(ConfigKey key, YamlNode value) {
    if (key.type() instanceof ValueType.Pairs) {
      return "; write them like {zone: a, rack: b}";
    }
    return key.type() instanceof ValueType.Texts && value instanceof YamlNode.Sequence list
        ? list.items().stream()
            .map(Fields::singleValueHint)
            .filter(hint -> !hint.isEmpty())
            .findFirst()
            .orElse("")
        : Fields.singleValueHint(value);
  }

  private void environment(SortedMap<String, String> environment) {
    SortedMap<String, ConfigKey> byVariable = new TreeMap<>();
    Schema.KEYS.forEach(k -> byVariable.put(k.variable(), k));
    environment.forEach((name, value) -> {
      ConfigKey key = byVariable.get(name);
      if (key != null) {
        set(key, key.itemsOf(value), new Origin.Variable(name));
      } else if (inSection(name)) {
        errors.add(
            new ConfigError(
                new Origin.Variable(name),
                "",
                "does not match a known key" + Nearest.hint(name, byVariable.keySet())));
      }
    });
  }

  /**
   * Whether an environment variable names a configuration section. Others, such as WEFT_REQUIRE,
   * belong to other programs.
   */
  private static boolean inSection(String variable) {
    return Schema.sections().stream()
        .anyMatch(s -> variable.startsWith("WEFT_" + s.toUpperCase(Locale.ROOT) + "_"));
  }

  private void flags(SortedMap<String, String> flags) {
    flags.forEach((path, value) -> {
      Origin origin = new Origin.CommandLineFlag(path);
      Schema.find(path)
          .ifPresentOrElse(
              key -> set(key, key.itemsOf(value), origin), () -> unknown(path, origin));
    });
  }

  /** Whether the configuration has a key or a section with this path. */
  public static boolean isKnown(String path) {
    return Schema.pathsAndSections().contains(path);
  }

  private void unknown(String path, Origin origin) {
    if (path.equals("ownedTables") || path.equals("esp.alwaysUdp")) {
      return; // a data directory of 0.6.0 may have it
    }
    errors.add(
        new ConfigError(
            origin,
            path,
            Schema.sections().contains(path)
                ? "is a section: indent its keys below it"
                : "is not a known key" + Nearest.hint(path, Schema.pathsAndSections())));
  }

  private void set(ConfigKey key, List<String> items, Origin origin) {
    switch (key.type().read(items)) {
      case Read.Good(Object value) ->
          settings.put(key.path(), new Setting(value, String.join(",", items), origin));
      case Read.Bad(String why) ->
          errors.add(
              new ConfigError(origin, key.path(), why + "; it must be " + key.type().allowed()));
    }
  }

  private EffectiveConfig effective() {
    List<Entry> entries = new ArrayList<>();
    for (String path : Schema.paths()) {
      Setting setting = settings.get(path);
      if (setting == null) {
        throw new AssertionError("no default for key " + path);
      }
      entries.add(new Entry(path, setting.text(), setting.origin()));
    }
    return new EffectiveConfig(new ConfigBuilder(settings).build(), entries);
  }
}
