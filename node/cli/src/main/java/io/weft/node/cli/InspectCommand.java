package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.ItemFilter;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code weft RESOURCE inspect}. */
@Command(name = "inspect")
final class InspectCommand extends AgentCall<JsonNode> {
  @Parameters(
      paramLabel = "NAME",
      description = "A name, ID or ID prefix from the list; NETWORK/NAME if it is ambiguous.")
  private String name = "";

  private final ResourceType type;

  InspectCommand(ResourceType type) {
    this.type = type;
  }

  @Override
  protected JsonNode ask(ApiClient client) {
    JsonNode response = client.get("/v1/" + type.plural, JsonNode.class);
    if (response.path("stale").asBoolean(false)) {
      note("no contact with a registry quorum; showing this host's last known state");
    }
    ObjectNode item = (ObjectNode) find(response.path(type.plural));
    if (type == ResourceType.NETWORK) {
      for (ResourceType part : List.of(ResourceType.ENDPOINT, ResourceType.LEASE)) {
        JsonNode all = client.get("/v1/" + part.plural + "?local=true", JsonNode.class);
        item.set(
            part.plural,
            all.withArrayProperty(part.plural)
                .removeIf(each -> !each.path("network").equals(item.path("name"))));
      }
    }
    return item;
  }

  private JsonNode find(JsonNode items) {
    List<JsonNode> found = items.valueStream().filter(item -> names(item).contains(name)).toList();
    if (found.isEmpty() && name.length() >= ItemFilter.MIN_ID_PREFIX) {
      found = items.valueStream().filter(item -> id(item).startsWith(name)).toList();
    }
    if (found.isEmpty()) {
      List<String> known = items.valueStream().flatMap(item -> names(item).stream()).toList();
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "no %s '%s'%s (see 'weft %s')"
              .formatted(type.singular(), name, Suggestions.didYouMean(name, known), type.plural));
    }
    // Only this host's endpoints have a runtime.
    if (type == ResourceType.ENDPOINT && found.stream().anyMatch(e -> e.hasNonNull("runtime"))) {
      found = found.stream().filter(e -> e.hasNonNull("runtime")).toList();
    }
    if (found.size() > 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' matches %d %s: use an ID or NETWORK/NAME from 'weft %s'"
              .formatted(name, found.size(), type.plural, type.plural));
    }
    return found.getFirst();
  }

  private String id(JsonNode item) {
    return type.keys.stream()
        .filter(type::isId)
        .map(key -> item.path(key).asString(""))
        .findFirst()
        .orElse("");
  }

  private List<String> names(JsonNode item) {
    List<String> names = new ArrayList<>();
    for (String key : type.keys) {
      if (!item.hasNonNull(key)) {
        continue;
      }
      String value = item.path(key).asString("");
      names.add(value);
      if (key.equals(type.hostField)) {
        names.add(host(value));
      }
      if (item.has("network")) {
        names.add(item.path("network").asString("") + "/" + value);
      }
    }
    return names;
  }

  @Override
  protected String text(JsonNode item) {
    return OutputOption.yaml(item)
        .lines()
        .map(line -> Table.printable(line) + "\n")
        .collect(Collectors.joining());
  }
}
