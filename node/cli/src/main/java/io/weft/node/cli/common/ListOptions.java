package io.weft.node.cli.common;

import io.weft.node.api.Json;
import io.weft.node.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The flags of every command that lists a resource. */
public final class ListOptions {
  @Option(
      names = {"-f", "--filter"},
      paramLabel = "FILTER",
      description = ItemFilter.HELP)
  private List<String> filters = new ArrayList<>();

  @Option(
      names = {"-q", "--quiet"},
      description = "Print only names or IDs, one per line.")
  private boolean quiet;

  private final ResourceType type;

  public ListOptions(ResourceType type) {
    this.type = type;
  }

  /** Prints the items of a list response that pass the filters. */
  public <T> void print(
      T response, OutputOption output, UnaryOperator<String> hostName, Function<T, String> table) {
    T shown = filters.isEmpty() ? response : filtered(response, hostName);
    output.print(shown, () -> quiet ? keys(shown) : table.apply(shown));
    for (String filter : filters) {
      if (filter.startsWith("network=")) {
        String name = filter.substring("network=".length());
        List<String> known = Json.convert(response, JsonNode.class).findValuesAsString("network");
        output.noteIfMistyped(name, known);
      }
    }
  }

  @SuppressWarnings("unchecked") // converted back to its own class
  private <T> T filtered(T response, UnaryOperator<String> hostName) {
    JsonNode tree = Json.convert(response, JsonNode.class);
    tree.withArrayProperty(type.plural).removeIf(new ItemFilter(type, filters, hostName).negate());
    return (T) Json.convert(tree, response.getClass());
  }

  private String keys(Object response) {
    return Json.convert(response, JsonNode.class)
        .path(type.plural)
        .valueStream()
        .map(item -> Table.printable(item.path(type.keys.getFirst()).asString("")) + "\n")
        .collect(Collectors.joining());
  }
}
