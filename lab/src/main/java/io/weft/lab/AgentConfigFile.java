package io.weft.lab;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Generates a lab agent's configuration file. */
final class AgentConfigFile {
  static final int GOSSIP_PORT = 7940;

  private AgentConfigFile() {}

  static String text(LabDirectory folder, int host, LabOptions options) {
    Map<String, String> settings =
        new TreeMap<>(options.topology().settings().getOrDefault(host, new TreeMap<>()));
    String driver = Objects.requireNonNullElse(settings.remove("driver"), options.driver());
    if (options.quarantine() != null) {
      settings.putIfAbsent("registry.quarantine", options.quarantine());
    }
    return """
    # Written by 'weft lab up'.
    cluster: %s
    name: host%d
    dataDir: %s
    socket: %s
    driver: %s
    %s\
    """
        .formatted(
            "lab-" + options.name(),
            host,
            LabDirectory.dataBeside(folder.socket(host).toString()),
            folder.socket(host),
            driver,
            settings.entrySet().stream()
                .map(setting ->
                    setting.getKey() + ": '" + setting.getValue().replace("'", "''") + "'\n")
                .collect(Collectors.joining()));
  }
}
