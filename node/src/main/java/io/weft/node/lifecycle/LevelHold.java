package io.weft.node.lifecycle;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.StatusView;
import io.weft.node.config.SavedSettings;
import io.weft.overlay.registry.state.FeatureLevel;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** What a restart does with the saved {@code maxFeatureLevel}, which keeps a rollback possible. */
public enum LevelHold {
  KEEP,
  HOLD,
  RELEASE;

  private static final String KEY = "maxFeatureLevel";

  /** Saves a hold or a release for the next agent. */
  void save(HostConfig config, int clusterLevel) throws IOException {
    if (this == HOLD) {
      SavedSettings.update(
          config.files(),
          new TreeMap<>(Map.of(KEY, "" + FeatureLevel.requiredOfHosts(clusterLevel))));
    } else {
      SavedSettings.remove(config.files(), KEY);
    }
  }

  /** Asks the new agent, because this process cannot see all that overrides a saved setting. */
  void verify(StatusView status) {
    int wanted =
        this == HOLD ? FeatureLevel.requiredOfHosts(status.featureLevel()) : FeatureLevel.SUPPORTED;
    if (this != KEEP && status.supportedFeatureLevel() != wanted) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the agent has restarted, but advertises level %d instead of %d: remove %s from its configuration file and WEFT_MAX_FEATURE_LEVEL from its environment, then retry"
              .formatted(status.supportedFeatureLevel(), wanted, KEY));
    }
  }
}
