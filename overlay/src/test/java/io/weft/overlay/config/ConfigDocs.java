package io.weft.overlay.config;

/** Writes the documentation of all keys from the schema. */
public final class ConfigDocs {
  private static final String HEAD =
      """
      # Configuration

      The agent reads one YAML file, by default `/etc/weft/weft.yaml`. Every key has a default.
      Environment variables override the file, and `--set KEY=VALUE` overrides both. A dotted key
      is nested in the file:

          cluster: weft
          seeds: [10.0.0.1, 10.0.0.2]
          gossip:
            probeInterval: 2s

      `weft init` and `weft join` save their `--set` values, except `dataDir`, in `saved-flags.yaml` in
      the data directory. These replace the defaults; every other source overrides them. Edit that
      file to change them. `weft config show` prints the source of each value.

      A key's variable is its path in upper case, with underscores: `gossip.probeInterval` is
      `WEFT_GOSSIP_PROBE_INTERVAL`. In variables and flags, separate list items and `key=value` labels
      with commas: `WEFT_SEEDS=10.0.0.1,10.0.0.2`. See also the [input syntax](README.md#input-syntax).
      Unknown keys and invalid or conflicting values are all reported at startup, with file and line.
      A variable that matches no key or section, such as `WEFT_REQUIRE`, is ignored.

      <!-- Generated from the schema; see CONTRIBUTING.md. -->

      | Key | Default | Allowed values | Description |
      |---|---|---|---|
      """;

  private ConfigDocs() {}

  public static String markdown() {
    StringBuilder page = new StringBuilder(HEAD);
    for (ConfigKey key : Schema.KEYS) {
      String byDefault = String.join(",", key.defaultItems());
      page.append(
          "| `%s` | %s | %s | %s |\n"
              .formatted(
                  key.path(),
                  byDefault.isEmpty() ? "empty" : "`" + byDefault + "`",
                  key.type().allowed(),
                  key.description()));
    }
    return page.toString();
  }
}
