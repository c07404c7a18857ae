package io.weft.overlay.format;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.Fields;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.Literals;
import io.weft.overlay.input.YamlDocument;
import io.weft.overlay.input.YamlNode;
import io.weft.overlay.input.YamlNode.Mapping;
import io.weft.overlay.input.YamlNode.Scalar;
import io.weft.overlay.input.YamlNode.Sequence;
import io.weft.overlay.registry.Assertion;
import io.weft.overlay.registry.ComposeSelector;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses Weft and Kubernetes policies strictly: a misspelled, duplicate or empty key could allow
 * more than intended.
 */
public final class PolicyFile {

  private static final String KEYS = "name, network, select and allow";
  private static final String RULES =
      "'allow' must be a list of rules, like [{from: {app: web}, ports: [tcp/80]}]";

  private static final String EGRESS_RULES =
      "'egress' must be a list of rules, like [{domain: example.com, ports: [tcp/443]}]; [] allows nothing";

  private PolicyFile() {}

  /** A file's documents. Throws {@link InputException}, also for a duplicate key. */
  public static List<YamlNode> documents(String text) {
    YamlDocument document = YamlDocument.parseAll(text);
    if (!document.duplicates().isEmpty()) {
      YamlDocument.Duplicate first = document.duplicates().getFirst();
      throw new InputException(first.line(), first.message());
    }
    return ((Sequence) document.root()).items();
  }

  /**
   * The policies in one document. Throws {@link InputException}.
   *
   * @param network overrides each policy's network or namespace
   * @param skipped receives the kind of each Kubernetes object that is not a policy
   */
  public static List<Policy> read(
      YamlNode root, @Nullable String network, Consumer<String> skipped) {
    return read(root, network, _ -> true, skipped);
  }

  /** Omits each NetworkPolicy that names a namespace for which {@code namespaces} is false. */
  public static List<Policy> read(
      YamlNode root,
      @Nullable String network,
      Predicate<String> namespaces,
      Consumer<String> skipped) {
    if (isList(root)) {
      Fields list = new Fields(root, "a list of policies", "network", "policies");
      String shared = network != null ? network : list.text("network").orElse(null);
      return InputException.flatMapAll(
          list.list("policies", item -> item),
          item -> {
            if (network == null
                && shared != null
                && item instanceof Mapping own
                && own.get("network") != null) {
              throw new InputException(
                  item.line(), "the list names the network; remove this policy's 'network'");
            }
            return read(item, shared, namespaces, skipped);
          });
    }
    List<Policy> policies =
        NetworkPolicyReader.isManifest(root)
            ? new NetworkPolicyReader(network, namespaces, skipped).read(root)
            : List.of(policy(root, network));
    for (Policy policy : policies) {
      Optional<String> defect = PolicyCommands.defect(policy);
      if (defect.isPresent()) {
        throw new InputException(root.line(), defect.get());
      }
    }
    return policies;
  }

  /** Whether a document has only a list of policies, and perhaps the network of them all. */
  static boolean isList(YamlNode root) {
    return root instanceof Mapping mapping
        && mapping.get("policies") != null
        && mapping.entries().stream()
            .allMatch(entry -> List.of("network", "policies").contains(entry.key()));
  }

  private static Policy policy(YamlNode root, @Nullable String override) {
    String name = null;
    String network = null;
    LabelSelector select = null;
    List<Policy.Rule> allow = null;
    List<Policy.Rule> egress = null;
    YamlNode.Entry egressOnly = null;
    boolean audit = false;
    List<Assertion> tests = List.of();
    YamlNode.Entry reject = null;
    for (YamlNode.Entry entry :
        expect(root, Mapping.class, "a policy has the keys " + KEYS).entries()) {
      switch (entry.key()) {
        case "name" -> name = value(entry, "name: db").text();
        case "network" -> network = value(entry, "network: blue").text();
        case "audit" -> audit = isTrue(entry);
        case "reject" -> reject = isTrue(entry) ? entry : null;
        case "tests" -> tests = AssertionFormat.read(entry.value());
        case "select" -> select = selector(entry.key(), entry.value());
        case "allow" ->
            allow =
                InputException.flatMapAll(
                    expect(entry.value(), Sequence.class, RULES).items(), PolicyFile::rules);
        case "egress" ->
            egress =
                InputException.flatMapAll(
                    expect(entry.value(), Sequence.class, EGRESS_RULES).items(),
                    PolicyFile::egressRules);
        case "from", "to", "host", "cidr", "domain", "private", "ports" ->
            throw unknownKey(
                entry,
                "it belongs to a rule of 'allow' or 'egress'; indent it with that rule's keys");
        case "egressOnly" -> egressOnly = entry; // as in the API's JSON
        default ->
            throw unknownKey(
                entry, "a policy has " + KEYS + ", and may have audit, egress, reject and tests");
      }
    }
    List<Policy.Rule> ingress = Objects.requireNonNullElse(allow, List.of());
    if (egressOnly != null
        && (egress == null
            || !ingress.isEmpty()
            || !value(egressOnly, "egressOnly: true").text().equals("true"))) {
      throw new InputException(
          egressOnly.line(),
          "'egressOnly' can only be true, with 'egress' and an empty 'allow'; remove it");
    }
    if (reject != null && egress == null) {
      throw new InputException(reject.line(), Policy.REJECT_NEEDS_EGRESS);
    }
    Map<PolicyDirection, List<Policy.Rule>> directions = new TreeMap<>();
    boolean testsOnly = !tests.isEmpty() && select == null && allow == null && egress == null;
    if (!testsOnly && (egress == null || (allow != null && egressOnly == null))) {
      directions.put(PolicyDirection.INGRESS, ingress);
    }
    if (egress != null) {
      directions.put(PolicyDirection.EGRESS, egress);
    }
    return new Policy(
        given(name, root, "name: db"),
        given(override != null ? override : network, root, "network: blue"),
        testsOnly ? LabelSelector.ALL : given(select, root, "select: {app: db}"),
        directions,
        false,
        audit,
        reject != null,
        false,
        false,
        tests);
  }

  private static boolean isTrue(YamlNode.Entry entry) {
    return Literals.bool(value(entry, entry.key() + ": true").text())
        .orElseThrow(
            () -> new InputException(entry.line(), entry.key() + " must be true or false"));
  }

  private static List<Policy.Rule> rules(YamlNode node) {
    YamlNode.Entry peer = null;
    List<PortRange> ports = List.of();
    for (YamlNode.Entry entry : expect(node, Mapping.class, RULES).entries()) {
      switch (entry.key()) {
        case "from", "cidr", "host" -> {
          if (peer != null) {
            throw new InputException(
                entry.line(), "a rule has 'from' or 'cidr', not both: split it into two rules");
          }
          peer = entry;
        }
        case "ports" -> ports = ports(entry.value());
        case "to", "domain" ->
            throw unknownKey(entry, "'allow' is for ingress; put this rule under 'egress'");
        default -> throw unknownKey(entry, "a rule has from or cidr, and ports");
      }
    }
    return forEachPeer(peer, ports);
  }

  /** One rule for each peer that the entry names, or one for any peer if there is no entry. */
  private static List<Policy.Rule> forEachPeer(
      YamlNode.@Nullable Entry peers, List<PortRange> ports) {
    if (peers == null) {
      return List.of(Policy.Rule.of(null, null, ports));
    }
    if (peers.key().equals("cidr")) {
      return List.of(
          Policy.Rule.of(
              null, parse(value(peers, "cidr: 10.32.9.0/24"), IpPrefix::parseSubnet), ports));
    }
    if (peers.key().equals("host")) { // as in the API's JSON
      if (!isTrue(peers)) {
        throw new InputException(peers.line(), "'host' can only be true; remove it");
      }
      return List.of(Policy.Rule.ofHost(ports));
    }
    // A list of maps is a NetworkPolicy's peers, whose keys must not pass for labels.
    List<YamlNode> named =
        peers.value() instanceof Sequence list
                && !list.items().isEmpty()
                && list.items().stream().allMatch(Scalar.class::isInstance)
            ? list.items()
            : List.of(peers.value());
    return named.stream()
        .map(one ->
            one instanceof Scalar word && word.text().equals("host")
                ? Policy.Rule.ofHost(ports)
                : Policy.Rule.of(selector(peers.key(), one), null, ports))
        .toList();
  }

  private static List<Policy.Rule> egressRules(YamlNode node) {
    List<YamlNode.Entry> peers = new ArrayList<>();
    DomainList domains = null;
    List<IpPrefix> ranges = null;
    List<PortRange> ports = List.of();
    for (YamlNode.Entry entry : expect(node, Mapping.class, EGRESS_RULES).entries()) {
      switch (entry.key()) {
        case "to", "cidr", "host" -> peers.add(entry);
        case "domain" -> domains = domains(entry);
        case "private" -> ranges = values(entry, "[10.0.0.0/8]", IpPrefix::parseSubnet);
        case "ports" -> ports = ports(entry.value());
        default ->
            throw unknownKey(
                entry, "an egress rule has to, cidr or domain, and may have ports and private");
      }
    }
    if (peers.size() + (domains == null ? 0 : 1) > 1) {
      throw new InputException(node.line(), Policy.ONE_DESTINATION);
    }
    try {
      return domains == null && ranges == null
          ? forEachPeer(peers.isEmpty() ? null : peers.getFirst(), ports)
          : DomainList.rules(null, null, domains, ranges, ports);
    } catch (IllegalArgumentException e) {
      throw new InputException(node.line(), String.valueOf(e.getMessage()));
    }
  }

  private static DomainList domains(YamlNode.Entry entry) {
    String shape = listShape(entry, "[example.com, \"*.example.com\"]");
    DomainList domains = new DomainList();
    List<InputException> errors = new ArrayList<>();
    for (YamlNode item : items(entry)) {
      List<String> messages =
          item instanceof Scalar scalar ? domains.add(scalar.text()) : List.of(shape);
      messages.forEach(message -> errors.add(new InputException(item.line(), message)));
    }
    InputException.throwIfAny(errors);
    return domains;
  }

  private static <T> List<T> values(
      YamlNode.Entry entry, String example, Function<String, T> parser) {
    String shape = listShape(entry, example);
    return InputException.flatMapAll(
        items(entry), item -> List.of(parse(expect(item, Scalar.class, shape), parser)));
  }

  private static String listShape(YamlNode.Entry entry, String example) {
    return "'" + entry.key() + "' must be one value or a list, like " + example;
  }

  private static List<YamlNode> items(YamlNode.Entry entry) {
    return entry.value() instanceof Sequence list ? list.items() : List.of(entry.value());
  }

  private static List<PortRange> ports(YamlNode node) {
    String shape = "'ports' must be a list like [tcp/80, icmp]; omit it to allow all ports";
    List<YamlNode> items = expect(node, Sequence.class, shape).items();
    if (items.isEmpty()) {
      throw new InputException(node.line(), shape);
    }
    return items.stream()
        .map(item -> parse(expect(item, Scalar.class, shape), PortRange::parse))
        .toList();
  }

  private static LabelSelector selector(String key, YamlNode node) {
    if (node instanceof Scalar word && ComposeSelector.parse(word.text()).isPresent()) {
      return ComposeSelector.parse(word.text()).orElseThrow();
    }
    boolean egress = key.equals("to");
    String shape =
        "'"
            + key
            + "' must be labels like {app: web}, a Compose service like shop/web, or {} for all endpoints; put addresses under a rule's"
            + (egress ? " 'cidr', and names under 'domain'" : " 'cidr'");
    SortedMap<String, String> labels = new TreeMap<>();
    for (YamlNode.Entry label : expect(node, Mapping.class, shape).entries()) {
      if (label.key().equals("cidr") || (egress && label.key().equals("domain"))) {
        throw new InputException(
            label.line(),
            "'%s' is not a label: use it instead of the rule's '%s'"
                .formatted(label.key(), egress ? "to" : "from"));
      }
      labels.put(label.key(), value(label, key + ": {app: web}").text());
    }
    return new LabelSelector(labels);
  }

  private static Scalar value(YamlNode.Entry entry, String example) {
    return expect(
        entry.value(),
        Scalar.class,
        "'"
            + entry.key()
            + "' needs one literal value, as in '"
            + example
            + "'"
            + Fields.singleValueHint(entry.value()));
  }

  private static <T> T parse(Scalar scalar, Function<String, T> parser) {
    try {
      return parser.apply(scalar.text());
    } catch (IllegalArgumentException e) {
      throw new InputException(scalar.line(), String.valueOf(e.getMessage()));
    }
  }

  private static <T extends YamlNode> T expect(YamlNode node, Class<T> type, String otherwise) {
    if (!type.isInstance(node)) {
      throw new InputException(node.line(), otherwise);
    }
    return type.cast(node);
  }

  private static InputException unknownKey(YamlNode.Entry entry, String known) {
    return new InputException(
        entry.line(), "unknown key '" + entry.key() + "': " + known + Fields.strayKeyHint(entry));
  }

  private static <T> T given(@Nullable T value, YamlNode root, String example) {
    if (value == null) {
      throw new InputException(root.line(), "a key is missing: add a line like '" + example + "'");
    }
    return value;
  }
}
