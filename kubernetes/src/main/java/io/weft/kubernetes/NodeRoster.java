package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.arbiter.Roster;
import io.weft.overlay.arbiter.Roster.Status;
import io.weft.security.identity.NodeId;
import java.net.HttpURLConnection;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * One version of the {@link Roster}, as stored in a ConfigMap. The data maps hosts to Nodes. The
 * rest is in annotations.
 */
record NodeRoster(String version, Roster roster) {
  static final String NAME = "weft-nodes";
  private static final String PREFIX = "weft.kubernetes/";
  private static final List<Status> LISTED =
      List.of(Status.JOINING, Status.BEHIND, Status.UNCERTIFIED);

  static NodeRoster read(KubernetesClient client) {
    return of(client.configMaps().withName(NAME).get());
  }

  static NodeRoster of(@Nullable ConfigMap object) {
    if (object == null) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the ConfigMap " + NAME + " is missing: apply the chart or the manifest again");
    }
    Map<String, String> annotations = object.getMetadata().getAnnotations();
    try {
      return new NodeRoster(
          object.getMetadata().getResourceVersion(),
          decode(object.getData(), key -> annotations.getOrDefault(PREFIX + key, "")));
    } catch (IllegalArgumentException e) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the ConfigMap %s is malformed (%s): delete it, and apply the chart or the manifest again"
              .formatted(NAME, e.getMessage()),
          e);
    }
  }

  /** Reads a Node's UID; empty if there is no such Node. */
  static String nodeUid(KubernetesClient client, String name) {
    var node = client.nodes().withName(name).get();
    return node == null ? "" : node.getMetadata().getUid();
  }

  /** Stores the next roster, or returns false if the ConfigMap has changed since this version. */
  boolean replace(KubernetesClient client, Roster next) {
    try {
      if (!next.equals(roster)) {
        client
            .configMaps()
            .withName(NAME)
            .patch(PatchContext.of(PatchType.JSON_MERGE), patch(next));
      }
      return true;
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
        return false;
      }
      throw e;
    }
  }

  String patch(Roster next) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode data = patch.putObject("data");
    roster.hosts().keySet().forEach(id -> data.putNull(id.hex()));
    next.hosts().forEach((id, entry) -> data.put(id.hex(), entry.node()));
    ObjectNode annotations =
        patch.putObject("metadata").put("resourceVersion", version).putObject("annotations");
    encode(next, (key, value) -> annotations.put(PREFIX + key, value.toString()));
    return patch.toString();
  }

  private static void encode(Roster roster, BiConsumer<String, Object> put) {
    put.accept("cluster", roster.cluster());
    LISTED.forEach(status -> put.accept(key(status), text(roster.select(status::equals))));
    put.accept("outside", text(roster.outside()));
    put.accept("lost", text(roster.lost()));
    put.accept("retired", String.join(" ", roster.retired()));
    put.accept("epoch", roster.epoch().number());
    put.accept("ca", roster.epoch().ca());
    put.accept("reserved-epoch", roster.epoch().reserved());
    Roster.Bid bid = roster.epoch().bid();
    put.accept("bidder", bid == null ? "" : bid.host().hex());
    put.accept("bid-ca-key", bid != null && bid.caKey());
    put.accept("bid-index", bid == null ? 0 : bid.index());
    put.accept("bid-won", bid != null && bid.won());
    put.accept("last-admitted", roster.lastAdmitted());
  }

  private static Roster decode(Map<String, String> data, UnaryOperator<String> get) {
    SortedMap<NodeId, Roster.Entry> hosts = new TreeMap<>();
    data.forEach((id, node) -> hosts.put(new NodeId(id), new Roster.Entry(node, Status.MEMBER)));
    for (Status status : LISTED) {
      ids(get.apply(key(status)))
          .forEach(id ->
              hosts.computeIfPresent(id, (_, entry) -> new Roster.Entry(entry.node(), status)));
    }
    Roster.Bid bid =
        get.apply("bidder").isEmpty()
            ? null
            : new Roster.Bid(
                new NodeId(get.apply("bidder")),
                Boolean.parseBoolean(get.apply("bid-ca-key")),
                number(get.apply("bid-index")),
                Boolean.parseBoolean(get.apply("bid-won")));
    return new Roster(
        get.apply("cluster"),
        hosts,
        new TreeSet<>(ids(get.apply("outside"))),
        ids(get.apply("lost")),
        words(get.apply("retired")).toList(),
        new Roster.Epoch(
            number(get.apply("epoch")), get.apply("ca"), number(get.apply("reserved-epoch")), bid),
        get.apply("last-admitted"));
  }

  private static String key(Status status) {
    return status.name().toLowerCase(Locale.ROOT);
  }

  private static String text(Collection<NodeId> ids) {
    return ids.stream().map(NodeId::hex).collect(Collectors.joining(" "));
  }

  private static List<NodeId> ids(String text) {
    return words(text).map(NodeId::new).toList();
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty());
  }

  private static long number(String text) {
    return text.isEmpty() ? 0 : Long.parseLong(text);
  }
}
