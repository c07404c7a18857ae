package io.weft.overlay.agent.labels;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.labels.LabelProblems.Omission;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports the unknown and invalid {@code weft.*} labels of this host's endpoints. The endpoints
 * still run, because an image may carry any label.
 */
final class InvalidLabels {
  private final Map<String, List<Omission>> byEndpoint = new TreeMap<>();

  /** Checks a changed endpoint; null if it is gone. */
  void update(String id, @Nullable EndpointRecord endpoint) {
    byEndpoint.remove(id);
    if (endpoint == null) {
      return;
    }
    for (var label : endpoint.labels().entrySet()) {
      WeftLabels.error(label.getKey(), label.getValue())
          .ifPresent(cause ->
              byEndpoint
                  .computeIfAbsent(id, _ -> new ArrayList<>())
                  .add(new Omission(endpoint.name(), cause)));
    }
  }

  Optional<Problem> problem() {
    return LabelProblems.summary(byEndpoint.values().stream().flatMap(List::stream).toList())
        .map(text ->
            Problem.warn(
                "endpoint-labels",
                text,
                "correct or remove the label; see 'weft help reference/labels'"));
  }
}
