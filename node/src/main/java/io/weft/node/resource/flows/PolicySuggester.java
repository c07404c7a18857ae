package io.weft.node.resource.flows;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.SuggestionView;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.node.api.view.WorkloadView;
import io.weft.node.input.PolicyViews;
import io.weft.overlay.input.InputText;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns one network's flows into a policy for each workload, and a default deny. Use it once. */
final class PolicySuggester {
  private static final String PREFIX = "allow-";
  private static final int MAX_STEM = 50;
  private static final PortRange ICMP = PortRange.parse("icmp");
  private static final Set<String> DNS_PORTS = Set.of("udp/53", "tcp/53");

  private final Network network;
  private final boolean domains;
  private final PolicyIndex existing;
  private final List<IpPrefix> subnets;
  private final List<PolicyDirection> directions;
  private final Set<SortedMap<String, String>> labelSets = new HashSet<>();
  private final Map<Map<String, String>, LabelSelector> selectors = new HashMap<>();
  private final Map<LabelSelector, Subject> subjects = new LinkedHashMap<>();
  private final PolicyPacker packer;
  private final Set<String> notes = new TreeSet<>();

  /** Flows that work now, and that the suggestion would deny. */
  private final Set<String> unwritable = new TreeSet<>();

  private record Peers(PolicyDirection direction, List<PolicyPeer> list) {}

  private record Subject(
      String stem,
      LabelSelector selector,
      Map<Peers, Set<PortRange>> ports,
      Set<Peers> pings,
      List<WorkloadFlowView> published,
      DomainRules domains) {}

  PolicySuggester(Network network, boolean egress, boolean domains, PolicyIndex existing) {
    this.domains = domains;
    this.existing = existing;
    this.network = network;
    subnets =
        Stream.concat(Stream.of(network.subnet()), Stream.ofNullable(network.subnet6())).toList();
    directions =
        egress || domains ? List.of(PolicyDirection.values()) : List.of(PolicyDirection.INGRESS);
    packer = new PolicyPacker(network.name(), directions);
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
    packer.start(
        directions.size() == 1 ? "default-deny-ingress" : "default-deny", LabelSelector.ALL, true);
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
        .filter(
            flow ->
                isOutsideDns(flow) && flow.from().endpoint() && !resolving.contains(flow.from()))
        .map(
            flow ->
                "%s queried the DNS server %s, but no name was observed; add its names yourself"
                    .formatted(flow.from().name(), flow.to().name()))
        .distinct();
  }

  private boolean isOutsideDns(WorkloadFlowView flow) {
    return domains && !flow.to().endpoint() && DNS_PORTS.contains(flow.port());
  }

  private void allow(WorkloadFlowView flow) {
    String what = "%s -> %s %s".formatted(flow.from().name(), flow.to().name(), flow.port());
    if (flow.published() != null) {
      if (!flow.port().startsWith("ip/")) {
        subject(flow.to()).published().add(flow);
      }
      return;
    }
    boolean egress = directions.contains(PolicyDirection.EGRESS) && flow.from().endpoint();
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
    if (flow.port().equals(ICMP.toString())) {
      allowPing(flow, egress, what);
      return;
    }
    PortRange port = PortRange.parse(flow.port());
    if (flow.to().endpoint()) {
      List<PolicyPeer> clients =
          flow.from().equals(WorkloadView.OUTSIDE)
              ? outsideClients(flow, port)
              : peers(flow.from());
      if (!clients.isEmpty()) { // a rule without peers admits all
        ports(flow.to(), PolicyDirection.INGRESS, clients).add(port);
      }
    }
    if (egress) {
      ports(flow.from(), PolicyDirection.EGRESS, peers(flow.to())).add(port);
    }
  }

  private void allowPing(WorkloadFlowView flow, boolean egress, String what) {
    if (flow.to().endpoint()) {
      subject(flow.to())
          .pings()
          .add(new Peers(PolicyDirection.INGRESS, pingPeers(flow.from(), what)));
    }
    if (egress) {
      subject(flow.from())
          .pings()
          .add(new Peers(PolicyDirection.EGRESS, pingPeers(flow.to(), what)));
    }
  }

  /**
   * The peers of an ICMP rule. Only Weft's format can name ICMP, and its selectors have no
   * expressions.
   */
  private List<PolicyPeer> pingPeers(WorkloadView peer, String what) {
    if (!peer.endpoint()) {
      return peer.address() == null ? List.of() : peers(peer);
    }
    if (!selector(peer).expressions().isEmpty()) {
      notes.add(
          what + " is also allowed for other workloads; give " + peer.name() + " a distinct label");
    }
    return List.of(new PolicyPeer.Endpoints(new LabelSelector(peer.labels()), null));
  }

  /**
   * The outside clients to allow on a published port. Policies are additive, so the port keeps the
   * address blocks that admit its clients now.
   */
  private List<PolicyPeer> outsideClients(WorkloadFlowView flow, PortRange port) {
    List<PolicyPeer> anyone = peers(WorkloadView.OUTSIDE);
    List<Policy> enforced =
        flow.policies().stream()
            .flatMap(name -> existing.named(network.name(), name).stream())
            .filter(policy -> !policy.audit())
            .toList();
    List<PolicyPeer> clients =
        enforced.isEmpty()
            ? anyone
            : enforced.stream()
                .flatMap(policy -> policy.rules(PolicyDirection.INGRESS).stream())
                .filter(
                    rule ->
                        rule.portCount() == 0
                            || rule.ports().stream().anyMatch(range -> range.contains(port)))
                .flatMap(rule -> (rule.peers().isEmpty() ? anyone : rule.peers()).stream())
                .filter(PolicyPeer.Addresses.class::isInstance)
                .distinct()
                .toList();
    notes.add(
        "%s %s is published, so %s"
            .formatted(
                flow.to().name(),
                flow.port(),
                clients.equals(anyone)
                    ? "its rule admits every outside address"
                    : "keep the policies that admit its outside clients"));
    return clients;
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
                stem(workload),
                selector,
                new LinkedHashMap<>(),
                new LinkedHashSet<>(),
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
      return subnets.stream()
          .map(subnet -> block(IpPrefix.around(subnet.base(), 0), List.of(subnet)))
          .toList();
    }
    IpAddress ip = IpAddress.parse(peer.address());
    if (subnets.stream().anyMatch(subnet -> subnet.contains(ip))) {
      notes.add(
          peer.name()
              + " has no identifying label, so it is allowed by its address, which may change");
    }
    return List.of(block(IpPrefix.host(ip.toInetAddress()), List.of()));
  }

  private static PolicyPeer block(IpPrefix cidr, List<IpPrefix> except) {
    return new PolicyPeer.Addresses(new IpBlock(cidr, except));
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
                    .map(
                        key ->
                            new LabelSelector.Expression(
                                key, LabelSelector.Operator.DOES_NOT_EXIST, List.of()))
                    .toList()));
  }

  private static String stem(WorkloadView workload) {
    return slug(PREFIX + (workload.labels().isEmpty() ? "unlabelled" : workload.name()));
  }

  private static String slug(String text) {
    String slug = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    return slug.substring(0, Math.min(slug.length(), MAX_STEM)).replaceAll("-$", "");
  }

  private void write(Subject subject) {
    if (!subject.ports().isEmpty()) {
      packer.start(subject.stem(), subject.selector(), true);
    }
    subject
        .ports()
        .forEach(
            (peers, ports) -> {
              for (List<PortRange> some : DomainRules.split(ports, RegistryLimits.MAX_RULE_PORTS)) {
                packer.add(peers.direction(), new Policy.Rule(peers.list(), some, List.of()));
              }
            });
    writePublished(subject);
    writePings(subject);
    writeDomains(subject);
  }

  private void writePublished(Subject subject) {
    if (subject.published().isEmpty()) {
      return;
    }
    PublishedClients clients = new PublishedClients(subject.published(), existing);
    List<Policy.Rule> rules = clients.rules(notes::add);
    clients.hidden().forEach(unwritable::add);
    if (rules.isEmpty()) {
      return;
    }
    startShortPolicy(subject, "-published");
    rules.forEach(rule -> packer.add(PolicyDirection.INGRESS, rule));
    packer.filterPublished();
  }

  private void writePings(Subject subject) {
    if (subject.pings().isEmpty()) {
      return;
    }
    startShortPolicy(subject, "-ping");
    for (Peers peers : subject.pings()) {
      peers
          .list()
          .forEach(
              peer ->
                  packer.add(
                      peers.direction(), new Policy.Rule(List.of(peer), List.of(ICMP), List.of())));
    }
  }

  private void writeDomains(Subject subject) {
    List<Policy.Rule> rules = subject.domains().rules();
    if (rules.isEmpty()) {
      return;
    }
    startShortPolicy(subject, "-sites");
    rules.forEach(rule -> packer.add(PolicyDirection.EGRESS, rule));
    if (subject.domains().hasLookupOnlyNames()) {
      notes.add(
          "names that were only looked up get the unused port "
              + DomainRules.LOOKUP_ONLY
              + ", so that they still resolve");
    }
  }

  /** Starts a policy in Weft's format, which has cluster-wide names and no expressions. */
  private void startShortPolicy(Subject subject, String suffix) {
    String stem = slug(network.name() + "-" + subject.stem()) + suffix;
    String name = packer.start(stem, new LabelSelector(subject.selector().labels()), false);
    if (!subject.selector().expressions().isEmpty()) {
      notes.add(
          name
              + " also selects other workloads, which have its labels and more; give its own a distinct label");
    }
  }
}
