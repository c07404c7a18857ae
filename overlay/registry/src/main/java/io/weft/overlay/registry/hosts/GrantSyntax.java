package io.weft.overlay.registry.hosts;

import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.codec.GrantCodec;
import io.weft.overlay.registry.state.Refusals;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates a {@link Grant}. */
final class GrantSyntax {
  private static final int MAX_BLOCKS = 4096;
  private static final int MAX_ENTRIES = 64;

  /** The size limit of a grant. Every host stores its grant, so this bounds the snapshot. */
  private static final int MAX_BYTES = 2048;

  private static final Duration MIN_ABSENCE = Duration.ofSeconds(20);
  private static final Duration MAX_ABSENCE = Duration.ofDays(30);
  private static final Pattern LABEL = Pattern.compile("[!-~&&[^=]]{1,255}=[ -~]{0,255}");
  private static final Pattern NAME = Pattern.compile("[a-z0-9*_.-]{1,253}");

  private GrantSyntax() {}

  static @Nullable Refused check(Grant grant) {
    if (!grant.isWorker()) {
      return grant.equals(Grant.ADMIN)
          ? null
          : Refusals.invalid(
              "only a worker can have a quota or a scope, or be ephemeral; use --role worker");
    }
    if (grant.maxBlocks() < 1 || grant.maxBlocks() > MAX_BLOCKS) {
      return Refusals.invalid(
          "the quota must be 1 to %d blocks, not %d".formatted(MAX_BLOCKS, grant.maxBlocks()));
    }
    long absence = grant.ephemeralMillis();
    if (absence != 0 && (absence < MIN_ABSENCE.toMillis() || absence > MAX_ABSENCE.toMillis())) {
      return Refusals.invalid("an ephemeral host's absence must be 20 s to 30 days");
    }
    Scope scope = grant.scope();
    int entries =
        scope.networks().size()
            + scope.hostLabels().size()
            + scope.endpointLabels().size()
            + scope.names().size();
    if (entries > MAX_ENTRIES || GrantCodec.encode(grant).getSerializedSize() > MAX_BYTES) {
      return Refusals.invalid(
          "a scope holds at most %d entries and %d bytes; combine names and labels with '*'"
              .formatted(MAX_ENTRIES, MAX_BYTES));
    }
    return checkEntries(scope);
  }

  private static @Nullable Refused checkEntries(Scope scope) {
    if (!Stream.concat(
            scope.endpointLabels().stream(),
            scope.hostLabels().entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()))
        .allMatch(LABEL.asMatchPredicate())) {
      return Refusals.invalid(
          "a scope's label must be KEY=VALUE in printable ASCII, with at most 255 characters in each");
    }
    if (!scope.names().stream().allMatch(NAME.asMatchPredicate())) {
      return Refusals.invalid(
          "a name pattern has 1 to 253 lowercase letters, digits, '.', '_', '-' or '*'");
    }
    return scope.networks().stream()
        .map(name -> Refusals.label("network", name))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
