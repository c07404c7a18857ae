package io.weft.overlay.format;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.Fields;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.Literals;
import io.weft.overlay.input.YamlNode;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.ComposeOrigin;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.policies.PolicyAdmission;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The resources that some files declare, and where. The format is that of {@code weft.schema.json}.
 */
public final class Manifest {
  private static final List<String> SECTIONS =
      List.of("networks", "services", "policies", "routes", "dns", "identities");
  private static final String[] NETWORK_KEYS =
      Stream.concat(
              Stream.of(
                  "name",
                  "subnet",
                  "subnet6",
                  "vni",
                  "mtu",
                  "host-block",
                  "reserve",
                  "ip-range",
                  "ip-range6",
                  "aux-addresses",
                  "aux-addresses6",
                  NetworkSetting.KIND.name(),
                  "compose-key"),
              NetworkSetting.OPTIONS.stream().map(NetworkSetting::name))
          .toArray(String[]::new);
  private static final String[] SERVICE_KEYS =
      Stream.concat(Stream.of("name", "network", "ip", "select"), ServiceOptions.KEYS.stream())
          .toArray(String[]::new);

  private final List<Resource> resources = new ArrayList<>();
  private final Map<ResourceId, String> locations = new HashMap<>();

  private final List<String> warnings = new ArrayList<>();

  /** Adds a file, and returns whether it has a document. Throws {@link InputException}. */
  public boolean read(String file, String text) {
    List<YamlNode> documents = PolicyFile.documents(text);
    InputException.checkAll(documents, document -> readDocument(file, document));
    documents.forEach(document ->
        document
            .curlyQuoted()
            .forEach(value ->
                warnings.add(file + ":" + value.line() + ": " + value.curlyQuoteWarning())));
    return !documents.isEmpty();
  }

  /** What the files say validly, but probably by mistake. */
  public List<String> warnings() {
    return warnings;
  }

  public List<Resource> resources() {
    return resources;
  }

  /** The resources, if the cluster admits them. Throws {@link ManifestException} otherwise. */
  public List<Resource> admitted(PolicyAdmission admission) {
    for (Resource resource : resources) {
      if (resource instanceof Resource.OfPolicy(Policy policy)) {
        Optional<String> refusal = admission.refusal(policy);
        if (refusal.isPresent()) {
          throw new ManifestException(resource.id(), refusal.get());
        }
      }
    }
    return resources;
  }

  public boolean declares(ResourceId id) {
    return locations.containsKey(id);
  }

  /** "FILE:LINE: ", or nothing for a resource that no file declares. */
  public String prefix(ResourceId id) {
    return declares(id) ? locations.get(id) + ": " : "";
  }

  private void readDocument(String file, YamlNode document) {
    Fields root = new Fields(document, "a manifest");
    if ((PolicyFile.isList(document) && root.get("network").isPresent())
        || (SECTIONS.stream().allMatch(key -> root.get(key).isEmpty())
            && (NetworkPolicyReader.isManifest(document) || root.get("name").isPresent()))) {
      policies(document).forEach(policy -> add(file, document, policy));
      return;
    }
    for (YamlNode.Entry section : root.entries()) {
      if (section.key().startsWith("x-") || section.key().equals("$schema")) {
        continue;
      }
      Function<YamlNode, List<Resource>> reader =
          switch (section.key()) {
            case "networks" -> node -> List.of(network(node));
            case "services" -> node -> List.of(service(node));
            case "policies" -> Manifest::policies;
            case "routes" -> node -> List.of(route(node));
            case "dns" -> node -> List.of(dns(node));
            case "identities" -> node -> List.of(identity(node));
            case "tests" ->
                throw new InputException(
                    section.line(),
                    "'tests' belongs in an item of 'policies', which needs only a name and a network besides");
            default ->
                throw new InputException(
                    section.line(),
                    "unknown key '%s': a manifest has %s%s"
                        .formatted(
                            section.key(),
                            String.join(", ", SECTIONS),
                            root.unknownKeyHint(section)));
          };
      InputException.checkAll(
          root.list(section.key(), node -> node),
          item -> Fields.located(item, reader).forEach(resource -> add(file, item, resource)));
    }
  }

  private void add(String file, YamlNode node, Resource resource) {
    String first = locations.putIfAbsent(resource.id(), file + ":" + node.line());
    if (first != null) {
      throw new InputException(node.line(), resource.id() + " is already declared at " + first);
    }
    resources.add(resource);
  }

  private static List<Resource> policies(YamlNode node) {
    Consumer<String> otherKind =
        kind -> {
          throw new InputException(
              node.line(),
              "kind '%s' is not supported: use NetworkPolicy, or the lists %s"
                  .formatted(kind, String.join(", ", SECTIONS)));
        };
    return PolicyFile.read(node, null, otherKind).stream()
        .<Resource>map(Resource.OfPolicy::new)
        .toList();
  }

  private static Resource network(YamlNode node) {
    Fields fields = new Fields(node, "a network", NETWORK_KEYS);
    return new Resource.OfNetwork(
        new CreateNetwork(
            Fields.text(fields.require("name")),
            value(fields, "subnet", IpPrefix::parseSubnet).orElse(null),
            value(fields, "subnet6", IpPrefix::parseSubnet).orElse(null),
            number(fields, "vni", Literals::integer, 1, RegistryLimits.MAX_VNI).orElse(0),
            number(fields, "mtu", Literals::bytes, RegistryLimits.MIN_MTU, RegistryLimits.MAX_MTU)
                .orElse(0),
            number(
                    fields,
                    "host-block",
                    Literals::prefixLength,
                    8,
                    RegistryLimits.MAX_HOST_BLOCK_LENGTH)
                .orElse(0),
            List.of(),
            value(fields, "reserve", IpPrefix::parseSubnet).orElse(null),
            fields.text("compose-key").orElse(""),
            ComposeOrigin.NONE,
            ranges(fields),
            NetworkSettings.NONE),
        settings(fields));
  }

  private static NetworkSettings settings(Fields fields) {
    NetworkSettings all = NetworkSettings.NONE;
    for (NetworkSetting<?> setting : NetworkSetting.ALL) {
      all =
          value(fields, setting.name(), text -> setting(setting, text))
              .orElse(NetworkSettings.NONE)
              .orElse(all);
    }
    return all;
  }

  /** A manifest's keywords match in any case. */
  private static <T> NetworkSettings setting(NetworkSetting<T> setting, String text) {
    return NetworkSettings.of(
        setting,
        setting.parser().apply(text.toLowerCase(Locale.ROOT)).orElseGet(() -> setting.parse(text)));
  }

  private static AddressRanges ranges(Fields fields) {
    List<AddressRanges.Auxiliary> auxiliary = new ArrayList<>();
    fields.get("aux-addresses").ifPresent(node -> auxiliary.addAll(auxiliary(node, false)));
    fields.get("aux-addresses6").ifPresent(node -> auxiliary.addAll(auxiliary(node, true)));
    return new AddressRanges(
        value(fields, "ip-range", IpPrefix::parseSubnet).orElse(null),
        value(fields, "ip-range6", IpPrefix::parseSubnet).orElse(null),
        auxiliary);
  }

  private static List<AddressRanges.Auxiliary> auxiliary(YamlNode node, boolean ipv6) {
    List<AddressRanges.Auxiliary> found = new ArrayList<>();
    for (YamlNode.Entry entry : new Fields(node, "'aux-addresses'").entries()) {
      IpAddress address = Fields.located(entry.value(), ip -> IpAddress.parse(Fields.text(ip)));
      if (address.isIpv6() != ipv6) {
        throw new InputException(
            entry.line(), "%s belongs in 'aux-addresses%s'".formatted(address, ipv6 ? "" : "6"));
      }
      found.add(new AddressRanges.Auxiliary(entry.key(), address));
    }
    return found;
  }

  private static Resource service(YamlNode node) {
    Fields fields = new Fields(node, "a service", SERVICE_KEYS);
    boolean balanced =
        fields.get("select").isPresent()
            || ServiceOptions.KEYS.stream().anyMatch(key -> fields.get(key).isPresent());
    return new Resource.OfService(
        new CreateService(
            Fields.text(fields.require("name")),
            Fields.text(fields.require("network")),
            value(fields, "ip", IpAddress::parse).orElse(null),
            balanced ? spec(fields) : null));
  }

  private static LabelSelector selector(Fields fields) {
    YamlNode select = fields.require("select");
    SortedMap<String, String> labels = new TreeMap<>();
    for (YamlNode.Entry label : new Fields(select, "'select'").entries()) {
      if (!(label.value() instanceof YamlNode.Scalar value)) {
        throw new InputException(
            label.line(), "label '" + label.key() + "' needs one value, as in {app: web}");
      }
      labels.put(label.key(), value.text());
    }
    if (labels.isEmpty()) {
      throw new InputException(select.line(), "'select' needs a label, as in {app: web}");
    }
    return new LabelSelector(labels);
  }

  private static ServiceSpec spec(Fields fields) {
    LabelSelector selector = selector(fields);
    var _ = fields.require("ports");
    Map<String, String> options = new HashMap<>();
    ServiceSpec spec = null;
    // One key at a time, so that an error names the line of its cause.
    for (String key : ServiceOptions.KEYS) {
      YamlNode value = fields.get(key).orElse(null);
      if (value != null) {
        options.put(
            key,
            ServiceOptions.LISTS.contains(key)
                ? String.join(",", fields.list(key, Fields::text))
                : Fields.text(value));
        spec = Fields.located(value, _ -> ServiceOptions.parse(selector, options));
      }
    }
    return Objects.requireNonNull(spec);
  }

  private static Resource route(YamlNode node) {
    Fields fields =
        new Fields(node, "a route", "network", "subnet", "host", "metric", "masquerade");
    return new Resource.OfRoute(
        new DeclaredRoute(
            Fields.text(fields.require("network")),
            Fields.located(
                fields.require("subnet"),
                subnet -> IpPrefix.parseSubnetOrHost(Fields.text(subnet))),
            Fields.text(fields.require("host")),
            number(fields, "metric", Literals::integer, 0, DeclaredRoute.MAX_METRIC)
                .orElse(DeclaredRoute.DEFAULT_METRIC),
            flag(fields, "masquerade").orElse(true)));
  }

  private static Resource dns(YamlNode node) {
    Fields fields = new Fields(node, "a DNS record", "network", "name", "type", "values");
    String network = Fields.text(fields.require("network"));
    var type = Fields.located(fields.require("type"), n -> DnsRecordSet.Type.parse(Fields.text(n)));
    DnsRecordSet set =
        Fields.located(
            fields.require("name"),
            n -> new DnsRecordSet(network, Fields.text(n), type, List.of()));
    // Each value is parsed alone first, so that an error names its line.
    Function<YamlNode, String> value =
        n -> set.withValues(List.of(Fields.text(n))).values().getFirst();
    return new Resource.OfDns(
        set.withValues(
            fields.require("values") instanceof YamlNode.Scalar one
                ? List.of(Fields.located(one, value))
                : fields.list("values", value)));
  }

  private static Resource identity(YamlNode node) {
    Fields fields =
        new Fields(node, "an identity", "name", "network", "select", "hosts", "lifetime", "files");
    return new Resource.OfIdentity(
        new WorkloadIdentity(
            Fields.text(fields.require("name")),
            Fields.text(fields.require("network")),
            selector(fields),
            fields.require("hosts") instanceof YamlNode.Scalar one
                ? List.of(Fields.text(one))
                : fields.list("hosts", Fields::text),
            value(fields, "lifetime", WorkloadIdentity::parseLifetime)
                .orElse(WorkloadIdentity.DEFAULT_LIFETIME_MILLIS),
            value(fields, "files", WorkloadIdentity.FileOwner::parse).orElse(null)));
  }

  private static Optional<Boolean> flag(Fields fields, String key) {
    return literal(fields, key, Literals::bool, "true or false");
  }

  private static Optional<Integer> number(
      Fields fields, String key, Function<String, Optional<Long>> parser, int min, int max) {
    return literal(
            fields,
            key,
            text -> parser.apply(text).filter(n -> n >= min && n <= max),
            "a whole number from " + min + " to " + max)
        .map(Long::intValue);
  }

  private static <T> Optional<T> literal(
      Fields fields, String key, Function<String, Optional<T>> parser, String expected) {
    return value(
        fields,
        key,
        text ->
            parser
                .apply(text)
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "%s must be %s, not '%s'".formatted(key, expected, text))));
  }

  private static <T> Optional<T> value(Fields fields, String key, Function<String, T> parser) {
    return fields.get(key).map(node -> Fields.located(node, _ -> parser.apply(Fields.text(node))));
  }
}
