package io.weft.overlay.effect;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Multimap;
import io.weft.collect.Cancellation;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.format.Resource;
import io.weft.overlay.input.Nearest;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What written resources match, and what their author should be warned of. Every command that
 * writes a policy, a service, a DNS record or an identity reports this.
 */
public final class Effects {
  /** A hint compares a label with all others, which is too slow for thousands of warnings. */
  private static final int MAX_HINTS = 100;

  private final Surroundings cluster;
  private final Multimap<String, EndpointRecord> endpoints;

  /** By network: the stored services and DNS records, and the written resources. */
  private final Multimap<String, Resource> declared = LinkedListMultimap.create();

  private final Set<String> networks = new LinkedHashSet<>();
  private final boolean spread;
  private final Map<String, Names> names = new LinkedHashMap<>();
  private final Map<Map.Entry<String, Boolean>, Census> censuses = new LinkedHashMap<>();

  private @Nullable IdentityHosts identityHosts;
  private final Set<Match> matches = new LinkedHashSet<>();
  private final List<String> warnings = new ArrayList<>();

  private Effects(List<Resource> resources, Surroundings cluster, boolean spread) {

    this.cluster = cluster;
    this.spread = spread;
    endpoints = cluster.endpointsByNetwork();
    cluster.services().forEach(s -> declared.put(s.network(), Resource.OfService.of(s)));
    cluster.dns().forEach(set -> declared.put(set.network(), new Resource.OfDns(set)));
    resources.forEach(resource -> declared.put(resource.network(), resource));
    cluster.networks().forEach(network -> networks.add(network.name()));
    networks.addAll(declared.keySet());
  }

  /**
   * Evaluates resources, whether or not the registry has them yet.
   *
   * @param spread whether the hosts have had time to publish the labels that the resources select
   */
  public static Effects of(List<Resource> resources, Surroundings cluster, boolean spread) {
    Effects effects = new Effects(resources, cluster, spread);
    for (Resource resource : resources) {
      Cancellation.check();
      switch (resource) {
        case Resource.OfPolicy(Policy policy) -> effects.policy(resource, policy);
        case Resource.OfService service -> effects.service(service);
        case Resource.OfDns(DnsRecordSet records) -> effects.dns(records);
        case Resource.OfIdentity(WorkloadIdentity identity) -> effects.identity(resource, identity);
        case Resource.OfNetwork _, Resource.OfRoute _ -> {}
      }
    }
    return effects;
  }

  public List<Match> matches() {
    return List.copyOf(matches);
  }

  /** Each starts with its resource. They quote users' text unescaped. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /** Whether a selector that matches nothing might match once the write has spread. */
  public boolean inDoubt() {
    return matches.stream().anyMatch(match -> match.endpoints() == 0 && match.partial());
  }

  private void policy(Resource resource, Policy policy) {
    if (policy.directions().isEmpty()) {
      return;
    }
    count(resource, "select", policy.select(), policy.select(), ", so it isolates nothing");

    policy
        .directions()
        .forEach((direction, rules) -> {
          String role = direction == PolicyDirection.INGRESS ? "from" : "to";
          for (Policy.Rule rule : rules) {
            for (PolicyPeer peer : rule.peers()) {
              if (peer instanceof PolicyPeer.Endpoints endpoints) {
                count(resource, role, peer, endpoints.selector(), "");
              }
            }
          }
        });
  }

  private void service(Resource.OfService service) {
    ServiceSpec spec = service.settings().spec();
    if (spec == null) {
      return;
    }
    count(service, "select", spec.selector(), spec.selector(), ", so it has no backend");
    TrafficSplit split = spec.split();
    if (split == null) {
      return;
    }
    List<EndpointRecord> backends = census(service.network(), true).matching(spec.selector());
    long unlabelled = backends.stream().filter(b -> !b.labels().containsKey(split.label())).count();
    String heirs =
        unlabelled == 0
            ? ", so the other backends take its share"
            : ", so the backends without '%s' take its share".formatted(split.label());
    split
        .shares()
        .forEach((value, share) -> {
          SortedMap<String, String> labels = new TreeMap<>(spec.selector().labels());
          // An expression, since the service's selector may name the same label.
          var group =
              new LabelSelector.Expression(
                  split.label(), LabelSelector.Operator.IN, List.of(value));
          count(
              service,
              "split",
              split.label() + "=" + value,
              new LabelSelector(labels, List.of(group)),
              share == 0 || backends.isEmpty() ? "" : heirs);
        });
  }

  private void identity(Resource resource, WorkloadIdentity identity) {
    count(resource, "select", identity.selector(), identity.selector(), "");
    if (identityHosts == null) {
      identityHosts = new IdentityHosts(cluster);
    }
    identityHosts
        .warning(identity, census(identity.network(), false).matching(identity.selector()))
        .ifPresent(text -> warn(resource.id(), text));
  }

  private void dns(DnsRecordSet set) {
    if (set.type() == DnsRecordSet.Type.SCOPE) {
      countName(set, "name", set.name(), set.network(), set.name());
    }
    Names.targets(set).forEach(target -> target(set, target));
  }

  private void target(DnsRecordSet set, String target) {
    String network =
        Names.parents(target)
            .filter(_ -> Zone.isInDomain(target))
            .map(parent -> parent.replaceFirst("\\." + Zone.DOMAIN + "$", ""))
            .filter(networks::contains)
            .findFirst()
            .orElse(set.network());
    String name = Names.relative(target, network);
    boolean outside = target.contains(".") && name.equals(target) && !Zone.isInDomain(target);
    if (!names(network).isDeclared(name) && (!outside || names(network).count(name) > 0)) {
      countName(set, "target", target, network, name);
    }
  }

  private void countName(DnsRecordSet set, String role, String text, String network, String name) {
    Names known = names(network);
    report(
        new Match(set.id(), role, text, known.count(name), !cluster.complete()),
        network,
        "",
        () -> known.isDeclared(name) ? "" : Nearest.hint(name, known.all()));
  }

  private Names names(String network) {
    return names.computeIfAbsent(
        network,
        _ -> {
          Names known = new Names();
          endpoints.get(network).forEach(known::add);
          declared.get(network).forEach(known::declare);
          return known;
        });
  }

  /** Records how many endpoints a selector matches, and warns of none. */
  private void count(
      Resource resource, String role, Object text, LabelSelector selector, String consequence) {
    Census census = census(resource.network(), resource instanceof Resource.OfService);
    int count = census.matching(selector).size();
    boolean partial = !cluster.complete() || (!spread && census.mayHideMatches(selector));
    report(
        new Match(resource.id(), role, text.toString(), count, partial),
        resource.network(),
        consequence,
        () -> census.hint(selector, partial));
  }

  private void report(Match match, String network, String consequence, Supplier<String> hint) {
    if (!matches.add(match) || match.endpoints() > 0) {
      return;
    }
    String doubt =
        cluster.complete()
            ? " so far, but a container publishes most labels only once they are selected"
            : " so far, but some hosts' endpoints are not known yet";
    warn(
        match.resource(),
        "%s '%s' matches no endpoint in network %s%s%s"
            .formatted(
                match.role(),
                match.selector(),
                network,
                match.partial() ? doubt : consequence,
                warnings.size() < MAX_HINTS ? hint.get() : ""));
  }

  private void warn(ResourceId resource, String text) {
    warnings.add(resource + ": " + text);
  }

  /** No policy selects a gateway, but a service can, by the labels of an exposed host. */
  private Census census(String network, boolean withGateways) {
    return censuses.computeIfAbsent(
        Map.entry(network, withGateways),
        _ -> {
          Census census = new Census(network);
          endpoints.get(network).stream()
              .filter(endpoint -> withGateways || endpoint.gateway() == null)
              .forEach(census::add);
          return census;
        });
  }
}
