package io.weft.node.resource.flows;

import io.weft.collect.Cancellation;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.SuggestionView;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.api.view.WorkloadView;
import io.weft.node.input.PolicyViews;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.Assertion;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns one network's flows into a policy for each workload, a default deny, and tests. Use it
 * once.
 */
final class PolicySuggester {

  private static final int MAX_STEM = 58;
  private static final PortRange ICMP = PortRange.parse("icmp");
  private static final Set<String> DNS_PORTS = Set.of("udp/53", "tcp/53");

  private final Network network;
  private final boolean domains;
  private final PolicyIndex existing;
  private final List<IpPrefix> subnets;

  private final Set<SortedMap<String, String>> labelSets = new HashSet<>();
  private final Map<Map<String, String>, LabelSelector> selectors = new HashMap<>();
  private final Map<LabelSelector, Subject> subjects = new LinkedHashMap<>();
  private final PolicyPacker packer;

  /** The ports that were seen between each two ends of a test. */
  private final Map<List<String>, Set<PortRange>> seen =
      new TreeMap<>(Comparator.comparing(List::toString));

  private final Set<String> notes = new TreeSet<>();

  /** Flows that work now, and that the suggestion would deny. */
  private final Set<String> unwritable = new TreeSet<>();

  private record Peers(PolicyDirection direction, List<PolicyPeer> list) {}

  private record Subject(
      String stem,
      LabelSelector selector,
      Map<Peers, Set<PortRange>> ports,
      List<WorkloadFlowView> published,
      DomainRules domains) {}

  /** With {@code domains}, it also restricts outgoing connections. */
  PolicySuggester(Network network, boolean domains, PolicyIndex existing) {
    this.domains = domains;
    this.existing = existing;
    this.network = network;
    subnets = network.subnets();
    packer = new PolicyPacker(network.name());
  }

  SuggestionView suggest(WorkloadFlowsView observed, List<WorkloadView> running) {
    List<WorkloadFlowView> flows =
        observed.flows().stream().filter(PolicySuggester::works).toList();
    if (flows.isEmpty()) {
      List<String> gaps = new ArrayList<>(observed.gaps());
      gaps.add(
          "no flows were observed in network "
              + network.name()
              + "; exercise the application first");
      return new SuggestionView(List.of(), gaps, List.of(), domains ? true : null);
    }
    Set<WorkloadView> active =
        flows.stream()
            .flatMap(flow -> Stream.of(flow.from(), flow.to()))
            .collect(Collectors.toSet());
    Stream.concat(active.stream(), running.stream())
        .forEach(workload -> labelSets.add(workload.labels()));
    running.stream()
        .filter(workload -> workload.endpoint() && !active.contains(workload))
        .forEach(idle -> notes.add(idle.name() + " had no flows, so no rule is written for it"));
    flows.forEach(this::allow);
    subjects.values().stream()
        .sorted(Comparator.comparing(Subject::stem).thenComparing(s -> s.selector().toString()))
        .forEach(this::write);
    // Last, since a long list is applied in several batches.
    packer.start(name("default-deny"), LabelSelector.ALL, false);
    packer.add(PolicyDirection.INGRESS, List.of());
    if (domains) { // within the network, the destination's ingress rules decide
      packer.add(
          PolicyDirection.EGRESS, List.of(Policy.Rule.of(LabelSelector.ALL, null, List.of())));
    }
    if (!seen.isEmpty()) {
      packer.start(name("tests"), LabelSelector.ALL, false);
    }
    seen.forEach((ends, ports) ->
        DomainRules.split(ports, RegistryLimits.MAX_RULE_PORTS)
            .forEach(some ->
                packer.add(new Assertion(ends.getFirst(), ends.getLast(), some, List.of()))));
    List<Policy> policies = packer.policies();
    Set<String> others = new TreeSet<>(existing.in(network.name()).ids().toList());
    policies.forEach(policy -> others.remove(policy.id()));
    if (!others.isEmpty()) {
      notes.add("other policies may allow more: " + InputText.excerpt(String.join(", ", others)));
    }
    return new SuggestionView(
        policies.stream().map(PolicyViews::view).toList(),
        Stream.of(observed.gaps().stream(), unseenLookups(flows), unwritable.stream())
            .flatMap(gaps -> gaps)
            .toList(),
        List.copyOf(notes),
        domains ? true : null);
  }

  /** Whether the flow was allowed when it was seen, and still would be. */
  static boolean works(WorkloadFlowView flow) {
    return flow.passed() && !flow.verdict().equals(WorkloadFlowView.DENIED);
  }

  /**
   * Reports the DNS clients without any observed name, which must have bypassed Weft's resolver.
   */
  private Stream<String> unseenLookups(List<WorkloadFlowView> flows) {
    Set<WorkloadView> resolving =
        flows.stream()
            .filter(flow -> flow.to().domain() != null)
            .map(WorkloadFlowView::from)
            .collect(Collectors.toSet());
    return flows.stream()
        .filter(flow ->
            isOutsideDns(flow) && flow.from().endpoint() && !resolving.contains(flow.from()))
        .map(flow ->
            "%s queried the DNS server %s, but no name was observed; add its names yourself"
                .formatted(flow.from().name(), flow.to().name()))
        .distinct();
  }

  private boolean isOutsideDns(WorkloadFlowView flow) {
    return domains && !flow.to().endpoint() && DNS_PORTS.contains(flow.port());
  }

  private void allow(WorkloadFlowView flow) {
    Cancellation.check();
    String what = "%s -> %s %s".formatted(flow.from().name(), flow.to().name(), flow.port());
    if (flow.published() != null) {
      if (!flow.port().startsWith("ip/")) {
        subject(flow.to()).published().add(flow);
        if (!flow.from().equals(WorkloadView.OUTSIDE) || flow.policies().isEmpty()) {
          test(flow);
        }
      }
      return;
    }
    boolean egress = domains && flow.from().endpoint() && !flow.to().endpoint();
    if (isGroupAddress(flow.to())) {
      unwritable.add(what + " has unknown receivers; add their ingress rules yourself");
    }
    if (!egress && !flow.to().endpoint()) {
      return;
    }
    String domain = flow.to().domain();
    // Docker forwards queries from the container's namespace, until a policy denies that.
    if (isOutsideDns(flow)) {
      notes.add(what + " gets no rule; check that the names it looks up there are listed");
      if (domain != null) {
        subject(flow.from()).domains().allowLookup(domain);
      }
      return;
    }
    if (flow.port().startsWith("ip/")) {
      unwritable.add(
          what + " gets no rule, because only a rule for all ports can allow this protocol");
    }
    // A worker's scope was checked against the destination, if that claims to be an endpoint.
    if (domain != null && domains && !flow.to().endpoint()) {
      subject(flow.from()).domains().allow(domain, flow, notes::add, unwritable::add);
    }
    if (domain != null || flow.lookup() || flow.port().startsWith("ip/")) {
      return;
    }
    String address = flow.to().address();
    if (domains
        && !flow.to().endpoint()
        && address != null
        && DomainPeer.isPublic(IpAddress.parse(address).toInetAddress())) {
      notes.add(what + " is allowed by address, because no lookup was observed for it");
    }
    PortRange port = PortRange.parse(flow.port());
    WorkloadView peer = egress ? flow.to() : flow.from();
    if (isStray(peer)) {
      return;
    }
    if (peer.equals(WorkloadView.OUTSIDE)) {
      subject(flow.to()).published().add(flow);
    } else {
      ports(
              egress ? flow.from() : flow.to(),
              egress ? PolicyDirection.EGRESS : PolicyDirection.INGRESS,
              peers(peer))
          .add(port);
      test(flow);
    }
  }

  /**
   * Whether it is an address of the network whose owner the reporting host did not know, as during
   * a redeploy. The owner's host reports the flow by its labels.
   */
  private boolean isStray(WorkloadView peer) {
    String address = peer.address();
    return !peer.endpoint()
        && address != null
        && peer.name().equals(address)
        && !isGroupAddress(peer)
        && subnets.stream().anyMatch(subnet -> subnet.contains(IpAddress.parse(address)));
  }

  /**
   * Adds a test for a flow that the suggestion allows, unless it leaves the network or a test
   * cannot name its ends.
   */
  private void test(WorkloadFlowView flow) {
    if (flow.to().endpoint() || flow.to().equals(WorkloadView.HOST)) {
      end(flow.from())
          .ifPresent(from ->
              end(flow.to())
                  .ifPresent(to ->
                      seen.computeIfAbsent(
                              List.of(from, to), _ -> new TreeSet<>(DomainRules.PORT_ORDER))
                          .add(PortRange.parse(flow.port()))));
    }
  }

  private Optional<String> end(WorkloadView workload) {
    if (workload.endpoint()) {
      return workload.labels().isEmpty() || !selector(workload).expressions().isEmpty()
          ? Optional.empty()
          : Assertion.endOf(workload.labels());
    }
    return workload.equals(WorkloadView.HOST)
        ? Optional.of("host")
        : workload.equals(WorkloadView.OUTSIDE) ? Optional.of(Assertion.OUTSIDE) : Optional.empty();
  }

  private boolean isGroupAddress(WorkloadView workload) {
    if (workload.address() == null) {
      return false;
    }
    IpAddress ip = IpAddress.parse(workload.address());
    return ip.toInetAddress().isMulticastAddress()
        || ip.equals(network.subnet().last())
        || workload.address().equals("255.255.255.255");
  }

  private Set<PortRange> ports(
      WorkloadView workload, PolicyDirection direction, List<PolicyPeer> peers) {
    return subject(workload)
        .ports()
        .computeIfAbsent(new Peers(direction, peers), _ -> new TreeSet<>(DomainRules.PORT_ORDER));
  }

  private void noteIfUnlabelled(WorkloadView workload) {
    if (workload.labels().isEmpty()) {
      notes.add(
          workload.name()
              + " has no identifying label, so all such endpoints share its rules; label it app=NAME");
    }
  }

  private Subject subject(WorkloadView workload) {
    noteIfUnlabelled(workload);
    return subjects.computeIfAbsent(
        selector(workload),
        selector ->
            new Subject(
                name(workload.labels().isEmpty() ? "unlabelled" : withoutProject(workload.name())),
                selector,
                new LinkedHashMap<>(),
                new ArrayList<>(),
                new DomainRules()));
  }

  private List<PolicyPeer> peers(WorkloadView peer) {
    // Not by address, even without labels: a container's next run gets another one.
    if (peer.endpoint()) {
      noteIfUnlabelled(peer);
      return List.of(new PolicyPeer.Endpoints(selector(peer), null));
    }
    if (peer.address() == null) {
      return List.of(new PolicyPeer.OwnHost());
    }
    IpAddress ip = IpAddress.parse(peer.address());
    if (!peer.name().equals(peer.address())) {
      notes.add(
          peer.name() + " is a host's gateway, so it is allowed by its address, which may change");
    }
    return List.of(
        new PolicyPeer.Addresses(new IpBlock(IpPrefix.host(ip.toInetAddress()), List.of())));
  }

  /**
   * Builds a workload's selector. Excludes the workloads that have these labels and more, as
   * app=shop,tier=db has app=shop.
   */
  private LabelSelector selector(WorkloadView workload) {
    return selectors.computeIfAbsent(
        workload.labels(),
        labels ->
            new LabelSelector(
                workload.labels(),
                labelSets.stream()
                    .filter(other -> other.entrySet().containsAll(labels.entrySet()))
                    .flatMap(other -> other.keySet().stream())
                    .filter(key -> !labels.containsKey(key))
                    .distinct()
                    .sorted()
                    .map(key ->
                        new LabelSelector.Expression(
                            key, LabelSelector.Operator.DOES_NOT_EXIST, List.of()))
                    .toList()));
  }

  /**
   * The names of policies in Weft's format are unique in the cluster, so each starts with the
   * network's.
   */
  private String name(String text) {
    String slug =
        (network.name() + "-" + text).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    return slug.substring(0, Math.min(slug.length(), MAX_STEM)).replaceAll("-$", "");
  }

  /** Compose names a network after its project, which a policy's name need not repeat. */
  private String withoutProject(String workload) {
    int slash = workload.indexOf('/');
    return slash > 0 && (network.name() + "_").startsWith(workload.substring(0, slash) + "_")
        ? workload.substring(slash + 1)
        : workload;
  }

  private void write(Subject subject) {
    Map<Peers, Set<PortRange>> exact = new LinkedHashMap<>();
    List<Map.Entry<PolicyDirection, Policy.Rule>> rules = new ArrayList<>();
    subject
        .ports()
        .forEach((peers, ports) -> {
          Set<PortRange> plain = new LinkedHashSet<>(ports);
          PolicyPeer peer = peers.list().getFirst();
          // Only a NetworkPolicy can exclude a label, but it cannot name ICMP or the host.
          if ((excludes(subject.selector())
                  || (peer instanceof PolicyPeer.Endpoints e && excludes(e.selector())))
              && !(peer instanceof PolicyPeer.OwnHost)) {
            plain.retainAll(Set.of(ICMP));
            ports.stream()
                .filter(port -> !port.equals(ICMP))
                .forEach(
                    port -> exact.computeIfAbsent(peers, _ -> new LinkedHashSet<>()).add(port));
          }
          for (List<PortRange> some :
              plain.isEmpty()
                  ? List.<List<PortRange>>of()
                  : DomainRules.split(plain, RegistryLimits.MAX_RULE_PORTS)) {
            PolicyPeer named =
                peer instanceof PolicyPeer.Endpoints e
                    ? new PolicyPeer.Endpoints(withoutExclusions(e.selector(), subject), null)
                    : peer;
            rules.add(
                Map.entry(peers.direction(), new Policy.Rule(List.of(named), some, List.of())));
          }
        });
    new PublishedClients(subject.published(), existing)
        .rules(notes::add)
        .forEach(rule -> rules.add(Map.entry(PolicyDirection.INGRESS, rule)));
    subject.domains().rules().forEach(rule -> rules.add(Map.entry(PolicyDirection.EGRESS, rule)));
    if (subject.domains().hasLookupOnlyNames()) {
      notes.add(
          "names that were only looked up get the unused port "
              + DomainRules.LOOKUP_ONLY
              + ", so that they still resolve");
    }
    if (!rules.isEmpty()) {
      packer.start(subject.stem(), withoutExclusions(subject.selector(), subject), false);
    }
    rules.stream().distinct().forEach(rule -> packer.add(rule.getKey(), List.of(rule.getValue())));
    if (!exact.isEmpty()) {
      packer.start(subject.stem(), subject.selector(), true);
    }
    exact.forEach((peers, ports) ->
        DomainRules.split(ports, RegistryLimits.MAX_RULE_PORTS)
            .forEach(some ->
                packer.add(
                    peers.direction(), List.of(new Policy.Rule(peers.list(), some, List.of())))));
  }

  private static boolean excludes(LabelSelector selector) {
    return !selector.expressions().isEmpty();
  }

  private LabelSelector withoutExclusions(LabelSelector selector, Subject subject) {
    LabelSelector wider = new LabelSelector(selector.labels());
    if (excludes(selector)) {
      notes.add(
          "in %s, '%s' also matches workloads that have more labels; give each a distinct label"
              .formatted(subject.stem(), wider));
    }
    return wider;
  }
}
