package io.weft.node.cli.members;

import io.weft.node.api.Json;
import io.weft.node.api.PayloadText;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.UserEventView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.ItemFilter;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
    name = "events",
    description = {
      "Show member, tunnel, key, lease and user events in order.",
      "Prints one object per line with -o json, and one document per event with -o yaml."
    },
    footer = {"", "Example:", "  weft events --follow"})
public final class EventsCommand implements Callable<Integer> {
  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = {"-f", "--follow"},
      description = "Stream new events.")
  private boolean follow;

  @Option(
      names = "--from",
      paramLabel = "INDEX",
      defaultValue = "0",
      description = "Start at this index (default: the oldest retained event).")
  private long fromIndex;

  @Option(
      names = "--filter",
      paramLabel = "FILTER",
      description =
          "Filter by a JSON key, as in type=tunnel-down or subject!=host2. May be repeated.")
  private List<String> filters = new ArrayList<>();

  @Override
  public Integer call() {
    PrintWriter out = output.out();
    ItemFilter filter = new ItemFilter(ResourceType.EVENT, filters, UnaryOperator.identity());
    if (follow) {
      socket
          .client()
          .follow(
              fromIndex,
              event -> {
                print(filter, event);
                return !out.checkError();
              });
    } else {
      socket.client().events(fromIndex).events().forEach(event -> print(filter, event));
    }
    return ExitCodes.DONE;
  }

  public static String line(EventView event) {
    UserEventView user = event.user();
    String details = event.cause();
    String payload = "";
    if (user != null) {
      payload =
          user.payload().isEmpty() ? "" : "  " + PayloadText.shown(user.payload(), user.encoding());
      details = "from " + user.from() + ", ltime " + user.ltime() + "; " + details;
    }
    String cause = details.isEmpty() ? "" : "  (" + details + ")";
    return Table.printable(
        event.time() + "  " + event.type() + "  " + event.subject() + payload + cause);
  }

  private void print(ItemFilter filter, EventView event) {
    if (filter.test(Json.convert(event, JsonNode.class))) {
      output.printItem(event, line(event));
    }
  }
}
