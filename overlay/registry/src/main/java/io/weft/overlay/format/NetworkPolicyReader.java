package io.weft.overlay.format;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.Fields;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.YamlNode;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads {@code networking.k8s.io/v1} NetworkPolicy manifests, with the API server's defaults. */
public final class NetworkPolicyReader {
  /** The annotation that selects audit mode. */
  static final String AUDIT = "weft/audit";

  private static final String KIND = "NetworkPolicy";
  private static final List<String> VERSIONS =
      List.of("networking.k8s.io/v1", "extensions/v1beta1");

  private final @Nullable String network;
  private final Predicate<String> namespaces;
  private final Consumer<String> skipped;

  /**
   * A reader for one invocation.
   *
   * @param network overrides each policy's namespace
   * @param skipped receives the kind of each object that is not a policy
   */
  public NetworkPolicyReader(@Nullable String network, Consumer<String> skipped) {
    this(network, _ -> true, skipped);
  }

  /** A reader that omits the policies that name a namespace other than these. */
  NetworkPolicyReader(
      @Nullable String network, Predicate<String> namespaces, Consumer<String> skipped) {
    this.namespaces = namespaces;
    this.network = network;
    this.skipped = skipped;
  }

  /** Whether a document is a Kubernetes object. */
  public static boolean isManifest(YamlNode document) {
    return document instanceof YamlNode.Mapping mapping
        && (mapping.get("kind") != null || mapping.get("apiVersion") != null);
  }

  /**
   * The policies in an object or a list of objects.
   *
   * @throws InputException if one is invalid
   */
  public List<Policy> read(YamlNode document) {
    Fields object = new Fields(document, "a Kubernetes object");
    String kind = Fields.text(object.require("kind"));
    if (kind.equals("List")) {
      return object.list("items", this::read).stream().flatMap(List::stream).toList();
    }
    String version = Fields.text(object.require("apiVersion"));
    if (VERSIONS.contains(version) && kind.equals(KIND)) {
      return selected(document);
    }
    if (VERSIONS.contains(version) && kind.equals(KIND + "List")) {
      return object.list("items", this::selected).stream().flatMap(List::stream).toList();
    }
    // Skipping a misspelt or a vendor's policy would leave its endpoints open.
    if (kind.toLowerCase(Locale.ROOT).contains("networkpolic")
        || (object.get("spec").orElse(document) instanceof YamlNode.Mapping spec
            && spec.get("podSelector") != null)) {
      throw new InputException(
          document.line(),
          "%s of %s is not supported: use kind %s of %s"
              .formatted(kind, version, KIND, VERSIONS.getFirst()));
    }
    skipped.accept(kind);
    return List.of();
  }

  private List<Policy> selected(YamlNode node) {
    Policy policy = policy(node);
    Fields metadata = new Fields(new Fields(node, "a " + KIND).require("metadata"), "metadata");
    return namespace(metadata).filter(namespaces.negate()).isPresent()
        ? List.of()
        : List.of(policy);
  }

  private static Optional<String> namespace(Fields metadata) {
    return metadata.text("namespace").filter(name -> !name.isEmpty());
  }

  private Policy policy(YamlNode node) {
    Fields object =
        new Fields(node, "a " + KIND, "apiVersion", "kind", "metadata", "spec", "status");
    Fields metadata = new Fields(object.require("metadata"), "metadata");
    Fields spec =
        new Fields(
            object.get("spec").orElse(new YamlNode.Mapping(node.line(), List.of())),
            "spec",
            "podSelector",
            "policyTypes",
            "ingress",
            "egress");
    List<Policy.Rule> egress = spec.list("egress", rule -> rule(rule, "to"));
    Map<PolicyDirection, List<Policy.Rule>> directions = new TreeMap<>();
    directions.put(PolicyDirection.INGRESS, spec.list("ingress", rule -> rule(rule, "from")));
    directions.put(PolicyDirection.EGRESS, egress);
    List<PolicyDirection> types = spec.list("policyTypes", NetworkPolicyReader::type);
    if (!types.isEmpty()) {
      directions.keySet().retainAll(types);
    } else if (egress.isEmpty()) {
      directions.remove(PolicyDirection.EGRESS);
    }
    return new Policy(
        Fields.text(metadata.require("name")),
        network != null ? network : namespace(metadata).orElse("default"),
        spec.get("podSelector").map(NetworkPolicyReader::selector).orElse(LabelSelector.ALL),
        directions,
        true,
        annotation(metadata, AUDIT).map(NetworkPolicyReader::audit).orElse(false));
  }

  private static Optional<YamlNode> annotation(Fields metadata, String key) {
    return metadata
        .get("annotations")
        .filter(YamlNode.Mapping.class::isInstance)
        .flatMap(all -> new Fields(all, "annotations").get(key));
  }

  /** Reads the value that turns audit mode on or off. */
  private static boolean audit(YamlNode node) {
    return switch (Fields.text(node)) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new InputException(node.line(), "audit must be true or false");
    };
  }

  private static PolicyDirection type(YamlNode node) {
    return switch (Fields.text(node)) {
      case "Ingress" -> PolicyDirection.INGRESS;
      case "Egress" -> PolicyDirection.EGRESS;
      default ->
          throw new IllegalArgumentException(
              "'" + Fields.text(node) + "' is not a policy type: use Ingress or Egress");
    };
  }

  private static Policy.Rule rule(YamlNode node, String peers) {
    Fields rule = new Fields(node, "this rule", peers, "ports");
    return Policy.Rule.parse(
        rule.list(peers, NetworkPolicyReader::peer), rule.list("ports", NetworkPolicyReader::port));
  }

  private static String port(YamlNode node) {
    Fields entry = new Fields(node, "a port", "protocol", "port", "endPort");
    String protocol = entry.text("protocol").orElse("TCP").toLowerCase(Locale.ROOT);
    if (!List.of("tcp", "udp", "sctp").contains(protocol)) {
      throw new IllegalArgumentException(
          "'" + protocol + "' is not a protocol: use TCP, UDP or SCTP");
    }
    Optional<String> port = entry.text("port");
    Optional<String> end = entry.text("endPort");
    if (end.isPresent() && !(port.orElse("") + "-" + end.get()).matches("[0-9]+-[0-9]+")) {
      throw new IllegalArgumentException("with 'endPort', both it and 'port' must be numbers");
    }
    String text = protocol + "/" + port.orElse("1-65535") + end.map(last -> "-" + last).orElse("");
    return Policy.Rule.parse(List.of(), List.of(text))
        .portsText(); // validated here, for its line number
  }

  private static PolicyPeer peer(YamlNode node) {
    Fields peer = new Fields(node, "a peer", "podSelector", "namespaceSelector", "ipBlock");
    return PolicyPeer.of(
        peer.get("podSelector").map(NetworkPolicyReader::selector).orElse(null),
        peer.get("namespaceSelector").map(NetworkPolicyReader::selector).orElse(null),
        peer.get("ipBlock").map(NetworkPolicyReader::block).orElse(null));
  }

  private static IpBlock block(YamlNode node) {
    Fields block = new Fields(node, "an ipBlock", "cidr", "except");
    return new IpBlock(
        Fields.located(block.require("cidr"), NetworkPolicyReader::cidr),
        block.list("except", NetworkPolicyReader::cidr));
  }

  /** Parses a CIDR and ignores its host bits, as Kubernetes does. */
  private static IpPrefix cidr(YamlNode node) {
    IpPrefix prefix = IpPrefix.parse(Fields.text(node));
    return IpPrefix.subnet(prefix.base(), prefix.length());
  }

  private static LabelSelector selector(YamlNode node) {
    Fields selector = new Fields(node, "a selector", "matchLabels", "matchExpressions");
    SortedMap<String, String> labels = new TreeMap<>();
    selector
        .get("matchLabels")
        .ifPresent(given ->
            new Fields(given, "matchLabels")
                .entries()
                .forEach(label -> labels.put(label.key(), Fields.text(label.value()))));
    return new LabelSelector(
        labels, selector.list("matchExpressions", NetworkPolicyReader::expression));
  }

  private static LabelSelector.Expression expression(YamlNode node) {
    Fields expression = new Fields(node, "an expression", "key", "operator", "values");
    return new LabelSelector.Expression(
        Fields.text(expression.require("key")),
        LabelSelector.Operator.parse(Fields.text(expression.require("operator"))),
        expression.list("values", Fields::text));
  }
}
