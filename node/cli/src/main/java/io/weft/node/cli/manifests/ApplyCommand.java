package io.weft.node.cli.manifests;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.ApplyView;
import io.weft.node.cli.common.AgentCall;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "apply",
    description = {
      "Apply files of networks, services, policies and other resources.",
      "Everything is validated first. See 'weft help guides/apply' for the format."
    },
    footer = {"", "Example:", "  weft apply -f weft.yaml --prune"})
public final class ApplyCommand extends AgentCall<ApplyView> {
  @Mixin private final ManifestOptions manifests = new ManifestOptions();

  @Override
  protected ApplyView ask(ApiClient client) {
    return manifests.send(client, false, this::note);
  }

  @Override
  protected String text(ApplyView view) {
    StringBuilder text = new StringBuilder();
    view.changes()
        .forEach(change ->
            text.append(
                "%s %s %sed\n"
                    .formatted(
                        change.kind(), change.name(), change.action().replaceFirst("e$", ""))));
    return text.append(
            view.changes().stream()
                .map(change -> change.kind() + " " + change.name())
                .distinct()
                .count())
        .append(" changed, ")
        .append(view.unchanged())
        .append(" unchanged\n")
        .toString();
  }
}
