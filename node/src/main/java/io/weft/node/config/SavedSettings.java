package io.weft.node.config;

import io.weft.node.datadir.HostFiles;
import io.weft.node.input.InputFiles;
import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The {@code --set} values of {@code init} and {@code join}, kept in the data directory. */
public final class SavedSettings {

  private static final Pattern HOLD = Pattern.compile("(?m)^maxFeatureLevel: \"([0-9]{1,9})\"$");

  private SavedSettings() {}

  /**
   * Reads the saved values. Without an identity beside it, the file is left over from an earlier
   * host and is ignored.
   */
  static Optional<ConfigLoader.Source> read(Path dataDir) {
    Path file = dataDir.resolve(HostFiles.SAVED_SETTINGS);
    return Files.exists(file) && new HostFiles(dataDir).initialised()
        ? Optional.of(
            new ConfigLoader.Source(
                file.toString(), withOldestHold(InputFiles.read(file, Settings.MAX_FILE_KIB))))
        : Optional.empty();
  }

  /** A hold at a level that this build cannot run becomes one at the lowest level that it can. */
  private static String withOldestHold(String yaml) {
    return HOLD.matcher(yaml)
        .replaceAll(hold ->
            "maxFeatureLevel: " + FeatureLevel.requiredOfHosts(Integer.parseInt(hold.group(1))));
  }

  /** Writes the file even if there are no values, so that it replaces a leftover one. */
  public static void write(HostFiles files, SortedMap<String, String> flags) throws IOException {
    write(
        files,
        flags,
        new StringBuilder(
            "# --set values of 'weft init' or 'weft join'. The configuration file overrides them.\n"));
  }

  /** Adds or replaces values, and keeps the others. */
  public static void update(HostFiles files, SortedMap<String, String> flags) throws IOException {
    write(files, flags, without(files, flags.keySet()));
  }

  /** Returns a setting to its default. */
  public static void remove(HostFiles files, String key) throws IOException {
    write(files, new TreeMap<>(), without(files, Set.of(key)));
  }

  private static StringBuilder without(HostFiles files, Set<String> keys) throws IOException {
    Path file = files.directory().resolve(HostFiles.SAVED_SETTINGS);
    StringBuilder kept = new StringBuilder();
    if (Files.exists(file)) {
      InputFiles.read(file, Settings.MAX_FILE_KIB)
          .lines()
          .filter(line -> !keys.contains(line.split(":", 2)[0]))
          .forEach(line -> kept.append(line).append('\n'));
    }
    return kept;
  }

  private static void write(HostFiles files, SortedMap<String, String> flags, StringBuilder yaml)
      throws IOException {
    flags.forEach((key, value) -> {
      if (!key.equals("dataDir")) {
        yaml.append(key).append(": ").append(quoted(value)).append('\n');
      }
    });
    SecretFiles.write(
        files.directory().resolve(HostFiles.SAVED_SETTINGS),
        yaml.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String quoted(String value) {
    return '"' + InputText.escape(value.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }
}
