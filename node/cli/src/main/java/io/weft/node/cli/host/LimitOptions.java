package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.WorkerLimits;
import io.weft.node.cli.common.OutputOption;
import io.weft.overlay.registry.Grant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for a worker's quota and scope. */
final class LimitOptions {
  @Option(
      names = "--max-blocks",
      paramLabel = "N",
      description =
          "Address blocks that the worker may lease per network (initially "
              + Grant.DEFAULT_MAX_BLOCKS
              + ").")
  private @Nullable Integer maxBlocks;

  @Option(
      names = "--network",
      paramLabel = "NAME",
      description = "Limit the worker to this network. Repeatable.")
  private @Nullable List<String> networks;

  @Option(
      names = "--host-label",
      paramLabel = "KEY=VALUE",
      description = "Give the worker this label instead of its own. Repeatable.")
  private @Nullable Map<String, String> hostLabels;

  @Option(
      names = "--endpoint-label",
      paramLabel = "KEY=VALUE",
      description = "Limit its endpoints to this label; '*' matches any text. Repeatable.")
  private @Nullable List<String> endpointLabels;

  @Option(
      names = "--endpoint-name",
      paramLabel = "PATTERN",
      description = "Limit its endpoints to this name; '*' matches any text. Repeatable.")
  private @Nullable List<String> endpointNames;

  /** A scope may name a network that is created later, so a likely typo is only a warning. */
  void noteMistypedNetworks(ApiClient client, OutputOption output) {
    if (networks != null) {
      List<String> known = client.networks().networks().stream().map(NetworkView::name).toList();
      networks.forEach(network -> output.noteIfMistyped(network, known));
    }
  }

  /** The limits that the flags set, with all others omitted. */
  WorkerLimits limits(@Nullable Duration ephemeral) {
    return new WorkerLimits(
        maxBlocks,
        networks,
        hostLabels == null ? null : new TreeMap<>(hostLabels),
        endpointLabels,
        endpointNames,
        ephemeral == null ? null : ephemeral.toMillis());
  }

  /** The limits that the flags set, with the other parts of the scope cleared. */
  WorkerLimits replacingScope() {
    return new WorkerLimits(
        maxBlocks,
        Objects.requireNonNullElse(networks, List.of()),
        hostLabels == null ? new TreeMap<>() : new TreeMap<>(hostLabels),
        Objects.requireNonNullElse(endpointLabels, List.of()),
        Objects.requireNonNullElse(endpointNames, List.of()),
        null);
  }
}
