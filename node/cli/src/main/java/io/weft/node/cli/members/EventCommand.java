package io.weft.node.cli.members;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.FireRequest;
import io.weft.node.api.view.FiredView;
import io.weft.node.cli.common.AgentCall;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "event",
    description = {
      "Broadcast a user event to all members by gossip.",
      "Name and payload are limited to 512 bytes in total. Watch events on any host with",
      "'weft events --follow'. Each member gets it once, or reports that it missed it."
    },
    footer = {"", "Example:", "  weft event deploy v1.2.3"})
public final class EventCommand extends AgentCall<FiredView> {
  @Mixin private final UserMessage message = new UserMessage();

  @Override
  protected FiredView ask(ApiClient client) {
    return client.fire(new FireRequest(message.name(), message.payload(), null));
  }

  @Override
  protected String text(FiredView fired) {
    return "event %s sent (ltime %d)%n".formatted(fired.name(), fired.ltime());
  }
}
