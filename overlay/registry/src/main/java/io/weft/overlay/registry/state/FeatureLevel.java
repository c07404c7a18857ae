package io.weft.overlay.registry.state;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.MalformedRegistryException;
import org.jspecify.annotations.Nullable;

/**
 * Feature levels keep a command out of the log until every replica applies it the same way. See
 * docs/operations/upgrade.md.
 */
public final class FeatureLevel {
  /** The level of data and peers that state none. */
  public static final int BASE = 1;

  /** The highest level that this build supports. */
  public static final int SUPPORTED = 8;

  /**
   * The level of the last release. An agent links with no peer below it, and proposes no change to
   * a registry below it until the leader has raised that.
   */
  public static final int OLDEST = 7;

  private FeatureLevel() {}

  /** The lowest level that a host must support to belong to a cluster at this level. */
  public static int requiredOfHosts(int clusterLevel) {
    return Math.max(clusterLevel, OLDEST);
  }

  /** The lowest cluster level that allows the command. */
  public static int requiredBy(RegistryCommand command) {
    return command.requirement().level();
  }

  /** Why a cluster at this level does not allow the command, or null if it does. */
  public static @Nullable String refusal(RegistryCommand command, int clusterLevel) {
    Capability required = command.requirement();
    return required.level() <= clusterLevel
        ? null
        : "%s requires feature level %d, but the cluster is at level %d"
            .formatted(required.description(), required.level(), clusterLevel);
  }

  /** Reads a level from a protobuf field, where absent means {@link #BASE}. */
  public static int decode(int field) {
    return Math.clamp(Integer.toUnsignedLong(field), BASE, Integer.MAX_VALUE);
  }

  public static int supported(int level) throws MalformedRegistryException {
    if (level > SUPPORTED) {
      throw MalformedRegistryException.unsupported(
          "the registry is at feature level %d, but this build supports up to level %d"
              .formatted(level, SUPPORTED));
    }
    return level;
  }
}
