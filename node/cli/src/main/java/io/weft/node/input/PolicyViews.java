package io.weft.node.input;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AssertionView;
import io.weft.node.api.view.EgressRuleView;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import io.weft.overlay.format.DomainList;
import io.weft.overlay.format.PolicyFile;
import io.weft.overlay.input.InputException;
import io.weft.overlay.registry.Assertion;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts policies to and from their API form. */
public final class PolicyViews {
  private PolicyViews() {}

  /** A file's policies, as {@link PolicyFile#read} parses them. A mistake is a usage error. */
  public static List<PolicyView> parse(
      String file, String text, @Nullable String network, Consumer<String> skipped) {
    return parse(file, text, network, _ -> true, skipped);
  }

  /** Omits each NetworkPolicy that names a namespace for which {@code namespaces} is false. */
  public static List<PolicyView> parse(
      String file,
      String text,
      @Nullable String network,
      Predicate<String> namespaces,
      Consumer<String> skipped) {
    try {
      return InputException.flatMapAll(
              PolicyFile.documents(text),
              root -> PolicyFile.read(root, network, namespaces, skipped))
          .stream()
          .map(PolicyViews::view)
          .toList();
    } catch (InputException e) {
      throw InputFiles.mistake(file, e);
    }
  }

  public static PolicyView view(Policy policy) {
    if (policy.kubernetes()) {
      return new PolicyView(
              policy.name(),
              policy.network(),
              policy.select().labels(),
              List.of(),
              SpecViews.view(policy),
              null,
              null,
              null,
              null,
              null)
          .withAudit(policy.audit());
    }
    boolean selects = !policy.directions().isEmpty();
    return new PolicyView(
            policy.name(),
            policy.network(),
            selects ? policy.select().labels() : null,
            selects
                ? policy.rules(PolicyDirection.INGRESS).stream().map(PolicyViews::view).toList()
                : null,
            null,
            null,
            policy.directions().containsKey(PolicyDirection.EGRESS)
                ? policy.rules(PolicyDirection.EGRESS).stream()
                    .map(PolicyViews::egressView)
                    .toList()
                : null,
            (!selects || policy.directions().containsKey(PolicyDirection.INGRESS)) ? null : true,
            policy.reject() ? true : null,
            policy.tests().isEmpty()
                ? null
                : policy.tests().stream()
                    .map(
                        t -> new AssertionView(t.from(), t.to(), texts(t.allow()), texts(t.deny())))
                    .toList())
        .withAudit(policy.audit());
  }

  private static PolicyRuleView view(Policy.Rule rule) {
    return new PolicyRuleView(
        rule.selectors().map(LabelSelector::labels).findFirst().orElse(null),
        rule.blocks().map(Object::toString).findFirst().orElse(null),
        rule.namesHost() ? true : null,
        texts(rule.ports()));
  }

  private static EgressRuleView egressView(Policy.Rule rule) {
    PolicyRuleView common = view(rule);
    return new EgressRuleView(
        common.from(),
        common.cidr(),
        common.host(),
        texts(rule.domains().map(DomainPeer::pattern).toList()),
        texts(rule.privateRanges()),
        common.ports());
  }

  private static @Nullable List<String> texts(List<?> values) {
    return values.isEmpty() ? null : values.stream().map(Object::toString).toList();
  }

  /**
   * Converts a request, any of whose fields may be null, to a policy.
   *
   * @throws ApiException of kind USAGE that says what does not fit
   */
  public static Policy policy(PolicyView request) {
    boolean audit = Objects.requireNonNullElse(request.audit(), false);
    boolean egressOnly = Objects.requireNonNullElse(request.egressOnly(), false);
    if (egressOnly && (request.egress() == null || !List.of().equals(request.allow()))) {
      throw new ApiException(ErrorKind.USAGE, "'egressOnly' needs 'egress' and an empty 'allow'");
    }
    boolean reject = Objects.requireNonNullElse(request.reject(), false);
    if (reject && request.egress() == null) {
      throw new ApiException(ErrorKind.USAGE, Policy.REJECT_NEEDS_EGRESS);
    }
    if (request.spec() != null) {
      if (request.egress() != null || request.tests() != null) {
        throw new ApiException(
            ErrorKind.USAGE,
            "a policy has 'spec' or '"
                + (request.egress() != null ? "egress" : "tests")
                + "', not both: split it in two");
      }
      return SpecViews.policy(request, request.spec()).withAudit(audit);
    }
    List<Assertion> tests =
        rules(
            "tests",
            Objects.requireNonNullElse(request.tests(), List.of()),
            t ->
                List.of(
                    new Assertion(
                        given(t.from(), "a test's 'from'"),
                        given(t.to(), "a test's 'to'"),
                        ports(t.allow()),
                        ports(t.deny()))));
    boolean testsOnly = !tests.isEmpty() && request.select() == null && request.allow() == null;
    Map<PolicyDirection, List<Policy.Rule>> directions = new TreeMap<>();
    if (!egressOnly && !testsOnly) {
      directions.put(
          PolicyDirection.INGRESS,
          rules("allow", given(request.allow(), "the key 'allow'"), view -> List.of(rule(view))));
    }
    if (request.egress() != null) {
      directions.put(
          PolicyDirection.EGRESS, rules("egress", request.egress(), PolicyViews::egressRules));
    }
    return new Policy(
        given(request.name(), "the key 'name'"),
        given(request.network(), "the key 'network'"),
        testsOnly ? LabelSelector.ALL : selector(given(request.select(), "the key 'select'")),
        directions,
        false,
        audit,
        reject,
        false,
        false,
        tests);
  }

  private static <V, R> List<R> rules(String key, List<V> views, Function<V, List<R>> convert) {
    List<R> rules = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    for (int i = 0; i < views.size(); i++) {
      String where = "rule " + (i + 1) + " of '" + key + "'";
      try {
        rules.addAll(convert.apply(given(views.get(i), where)));
      } catch (IllegalArgumentException e) {
        errors.add(where + ": " + e.getMessage());
      }
    }
    if (!errors.isEmpty()) {
      throw new ApiException(ErrorKind.USAGE, String.join(". ", errors));
    }
    return rules;
  }

  private static DomainList domains(List<String> entries) {
    DomainList domains = new DomainList();
    List<String> errors = new ArrayList<>();
    entries.forEach(entry -> errors.addAll(domains.add(given(entry, "a domain"))));
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(String.join(". ", errors));
    }
    return domains;
  }

  private static List<Policy.Rule> egressRules(EgressRuleView rule) {
    List<String> ranges = rule.privateRanges();
    if (rule.host() != null) {
      return List.of(
          hostRule(rule.host(), rule.ports(), rule.to(), rule.cidr(), rule.domain(), ranges));
    }
    return DomainList.rules(
        rule.to() == null ? null : selector(rule.to()),
        rule.cidr() == null ? null : IpPrefix.parseSubnet(rule.cidr()),
        rule.domain() == null ? null : domains(rule.domain()),
        ranges == null ? null : ranges.stream().map(IpPrefix::parseSubnet).toList(),
        ports(rule.ports()));
  }

  private static Policy.Rule hostRule(
      boolean host, @Nullable List<String> ports, @Nullable Object... otherPeers) {
    if (!host || Stream.of(otherPeers).anyMatch(Objects::nonNull)) {
      throw new IllegalArgumentException("'host' can only be true, in a rule without another peer");
    }
    return Policy.Rule.ofHost(ports(ports));
  }

  private static Policy.Rule rule(PolicyRuleView rule) {
    if (rule.host() != null) {
      return hostRule(rule.host(), rule.ports(), rule.from(), rule.cidr());
    }
    return Policy.Rule.of(
        rule.from() == null ? null : selector(rule.from()),
        rule.cidr() == null ? null : IpPrefix.parseSubnet(rule.cidr()),
        ports(rule.ports()));
  }

  private static List<PortRange> ports(@Nullable List<String> ports) {
    if (ports == null) {
      return List.of();
    }
    if (ports.isEmpty()) {
      throw new IllegalArgumentException(
          "'ports' is empty: list at least one port, or omit it to allow all");
    }
    return ports.stream().map(port -> PortRange.parse(given(port, "a port"))).toList();
  }

  private static LabelSelector selector(SortedMap<String, String> labels) {
    labels.forEach((key, value) -> given(value, "the value of label '" + key + "'"));
    return new LabelSelector(labels);
  }

  public static <T> T given(@Nullable T value, String what) {
    if (value == null) {
      throw new ApiException(ErrorKind.USAGE, "the request is missing " + what);
    }
    return value;
  }
}
