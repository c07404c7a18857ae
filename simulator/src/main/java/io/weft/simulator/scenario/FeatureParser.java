package io.weft.simulator.scenario;

import io.weft.overlay.input.BitRate;
import io.weft.overlay.input.YamlNode;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads {@link FeatureWork}. */
final class FeatureParser {
  private static final SortedMap<String, List<String>> KEYS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry(
                  "createService",
                  List.of(
                      "name",
                      "network",
                      "select",
                      "algorithm",
                      "healthInterval",
                      "maxFails",
                      "ejectTime")),
              Map.entry("removeService", List.of("name", "network")),
              Map.entry("splitService", List.of("name", "network", "split")),
              Map.entry("failBackends", List.of("network", "hosts")),
              Map.entry("applyPolicy", List.of("name", "network", "select", "allow", "egress")),
              Map.entry("removePolicy", List.of("name", "network")),
              Map.entry("resolve", List.of("network", "select", "name", "subnet", "count")),
              Map.entry("flushRuleset", List.of("network")),
              Map.entry("advertiseRoute", List.of("network", "subnet", "hosts", "metric")),
              Map.entry("withdrawRoute", List.of("network", "subnet", "hosts")),
              Map.entry("drainBackends", List.of("name", "network", "hosts")),
              Map.entry("dnsRecord", List.of("network", "name", "action", "addresses")),
              Map.entry(
                  "declareIdentity", List.of("name", "network", "select", "hosts", "lifetime")),
              Map.entry("removeIdentity", List.of("name", "network")),
              Map.entry("limitBandwidth", List.of("network", "ingress", "egress")),
              Map.entry("declareRoute", List.of("network", "subnet", "hosts", "prune"))));
  static final List<String> KINDS = List.copyOf(KEYS.keySet());

  private static final int MAX_SELECTOR_LENGTH = 1_024;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final Shape<String> NAME =
      Shape.text(
          "[a-z0-9][a-z0-9_.-]{0,62}",
          "1 to 63 lowercase letters, digits, '.', '_' or '-', beginning with a letter or digit");
  private static final Shape<String> ALGORITHM =
      Shape.choice(Stream.of(Frontend.Algorithm.values()).map(Frontend.Algorithm::label).toList());
  private static final Shape<String> PORT =
      new Shape<>("a port such as tcp/5432, udp/8000-8100 or icmp", FeatureParser::port);
  private static final Shape<String> DOMAIN =
      new Shape<>("a domain such as example.com or \"*.example.com\"", FeatureParser::domain);
  private static final Shape<String> HOSTNAME =
      new Shape<>(
          "a name such as example.com", text -> domain(text).filter(name -> !name.startsWith("*")));
  private static final Shape<Long> RATE = new Shape<>(BitRate.EXPECTED, BitRate::read);

  private final Shape<Integer> host;
  private final long durationMillis;
  private final Map<FeatureWork, Section> read = new LinkedHashMap<>();

  FeatureParser(Shape<Integer> host, long durationMillis) {
    this.host = host;
    this.durationMillis = durationMillis;
  }

  FeatureWork read(String kind, Section step, YamlNode node, Shape<String> networks) {
    Section body =
        Section.open(node, step.at(kind), step.problems(), Objects.requireNonNull(KEYS.get(kind)));
    long at = step.required("at", Shape.duration(0, durationMillis), 0L);
    String network = body.required("network", networks, "?");
    FeatureWork work =
        switch (kind) {
          case "createService" -> service(at, network, body);
          case "removeService" -> new FeatureWork.RemoveService(at, name(body), network);
          case "splitService" ->
              new FeatureWork.SplitService(
                  at,
                  name(body),
                  network,
                  body.required(
                      "split",
                      Shape.text(".+", "a split such as \"version=stable:90,canary:10\""),
                      "?"));
          case "failBackends" ->
              new FeatureWork.FailBackends(
                  at,
                  step.value("until", Shape.duration(at, durationMillis), durationMillis),
                  network,
                  hosts(body));
          case "drainBackends" ->
              new FeatureWork.DrainBackends(at, name(body), network, hosts(body));
          case "dnsRecord" -> dnsRecord(at, network, body);
          case "limitBandwidth" ->
              new FeatureWork.LimitBandwidth(
                  at, network, body.value("ingress", RATE, 0L), body.value("egress", RATE, 0L));
          case "declareRoute" ->
              new FeatureWork.DeclareRoute(
                  at, network, subnet(body), hosts(body), body.value("prune", Shape.FLAG, false));
          case "declareIdentity" ->
              new FeatureWork.DeclareIdentity(
                  at,
                  name(body),
                  network,
                  labels(body, "select"),
                  hosts(body),
                  body.value(
                      "lifetime", Shape.duration(10_000, 24 * HOUR_MILLIS), 24 * HOUR_MILLIS));
          case "removeIdentity" -> new FeatureWork.RemoveIdentity(at, name(body), network);
          case "applyPolicy" -> policy(at, network, body);
          case "removePolicy" -> new FeatureWork.RemovePolicy(at, name(body), network);
          case "resolve" ->
              new FeatureWork.Resolve(
                  at,
                  network,
                  labels(body, "select"),
                  body.required("name", HOSTNAME, "?"),
                  subnet(body),
                  body.value("count", Shape.whole(1, 500), 1));
          case "flushRuleset" -> new FeatureWork.FlushRuleset(at, network);
          case "advertiseRoute" ->
              new FeatureWork.AdvertiseRoute(
                  at,
                  network,
                  subnet(body),
                  hosts(body),
                  body.value("metric", Shape.whole(0, 65_535), 100));
          default -> new FeatureWork.WithdrawRoute(at, network, subnet(body), hosts(body));
        };
    read.put(work, body);
    return work;
  }

  /** Reports the steps that could have no effect, and so would leave something unchecked. */
  void checkAgainst(List<Work> workload) {
    read.forEach((work, body) -> {
      if (body.problems().errors().isEmpty()) {
        FeatureReferences.defect(work, workload).ifPresent(message -> body.wrong("", message));
      }
    });
  }

  private static String name(Section body) {
    return body.required("name", NAME, "?");
  }

  private static String subnet(Section body) {
    return body.required("subnet", Shape.SUBNET, "?");
  }

  private List<Integer> hosts(Section body) {
    return List.copyOf(body.requiredValues("hosts", host));
  }

  private static FeatureWork service(long at, String network, Section body) {
    SortedMap<String, String> select = labels(body, "select");
    if (select.toString().length() > MAX_SELECTOR_LENGTH) {
      body.wrong("select", "exceeds " + MAX_SELECTOR_LENGTH + " characters; use fewer labels");
    }
    Work.Balancing defaults = Work.Balancing.DEFAULT;
    return new Work.CreateService(
        at,
        name(body),
        network,
        select,
        new Work.Balancing(
            body.value("algorithm", ALGORITHM, defaults.algorithm()),
            body.value(
                "healthInterval", Shape.duration(100, HOUR_MILLIS), defaults.intervalMillis()),
            body.value("maxFails", Shape.whole(1, 100), defaults.maxFails()),
            body.value("ejectTime", Shape.duration(0, 24 * HOUR_MILLIS), defaults.ejectMillis())));
  }

  private static FeatureWork dnsRecord(long at, String network, Section body) {
    String action = body.value("action", Shape.choice(FeatureWork.DnsRecord.ACTIONS), "set");
    List<String> addresses =
        action.equals("remove")
            ? body.values("addresses", Shape.ADDRESS)
            : body.requiredValues("addresses", Shape.ADDRESS);
    return new FeatureWork.DnsRecord(
        at, network, body.required("name", HOSTNAME, "?"), action, List.copyOf(addresses));
  }

  private static FeatureWork policy(long at, String network, Section body) {
    if (!body.has("select")) {
      body.wrong("", "'select' is missing: labels such as {app: db}, or {} for all endpoints");
    }
    return new FeatureWork.ApplyPolicy(
        at,
        name(body),
        network,
        labels(body, "select"),
        body.has("allow") || !body.has("egress") ? rules(body, "allow", "from") : null,
        body.has("egress") ? rules(body, "egress", "to") : null);
  }

  private static List<FeatureWork.Rule> rules(Section body, String key, String peers) {
    List<FeatureWork.Rule> rules = new ArrayList<>();
    if (body.get(key).orElse(null) instanceof YamlNode.Sequence list
        && list.items().stream().allMatch(YamlNode.Mapping.class::isInstance)) {
      for (YamlNode item : list.items()) {
        String path = body.at(key) + "[" + rules.size() + "]";
        List<String> keys =
            key.equals("egress")
                ? List.of(peers, "cidr", "domain", "private", "ports")
                : List.of(peers, "cidr", "ports");
        Section rule = Section.open(item, path, body.problems(), keys);
        if (rule.has(peers) && rule.has("cidr")) {
          rule.wrong("cidr", "cannot be combined with '" + peers + "'; split the rule in two");
        } else if (rule.has("domain") && (rule.has(peers) || rule.has("cidr"))) {
          rule.wrong("domain", "cannot be combined with other peers; split the rule in two");
        } else if (rule.has("private") && !rule.has("domain")) {
          rule.wrong("private", "is only valid with 'domain'; use 'cidr' to allow a subnet");
        }
        rules.add(
            new FeatureWork.Rule(
                rule.has(peers) ? labels(rule, peers) : null,
                rule.has("cidr") ? rule.required("cidr", Shape.SUBNET, "?") : null,
                rule.has("ports") ? List.copyOf(rule.requiredValues("ports", PORT)) : List.of(),
                domains(rule),
                List.copyOf(rule.values("private", Shape.SUBNET))));
      }
    } else if (body.has(key)) {
      body.wrong(
          key,
          "must be a list of rules such as {%s: {app: web}, ports: [tcp/80]}, or []"
              .formatted(peers));
    }
    return List.copyOf(rules);
  }

  private static List<String> domains(Section rule) {
    if (rule.get("domain").orElse(null) instanceof YamlNode.Sequence) {
      return List.copyOf(rule.requiredValues("domain", DOMAIN));
    }
    return rule.has("domain") ? List.of(rule.required("domain", DOMAIN, "?")) : List.of();
  }

  private static Optional<String> domain(String text) {
    try {
      return Optional.of(new DomainPeer(text, List.of()))
          .filter(peer -> !peer.isGlob())
          .map(DomainPeer::pattern);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  static SortedMap<String, String> labels(Section fields, String key) {
    SortedMap<String, String> labels = new TreeMap<>();
    boolean valid = !fields.has(key);
    if (fields.get(key).orElse(null) instanceof YamlNode.Mapping mapping) {
      for (YamlNode.Entry entry : mapping.entries()) {
        if (entry.value() instanceof YamlNode.Scalar value
            && !entry.key().isEmpty()
            && Math.max(entry.key().length(), value.text().length()) <= RecordLimits.MAX_TEXT) {
          labels.put(entry.key(), value.text());
        }
        if (WeftLabels.BANDWIDTH.contains(entry.key())) {
          if (BitRate.read(labels.getOrDefault(entry.key(), "")).isEmpty()) {
            fields.wrong(key, entry.key() + " must be " + BitRate.EXPECTED);
          }
        } else if (entry.key().startsWith("weft.")) {
          fields.wrong(
              key, "'weft.' labels other than bandwidth limits are not simulated; use another key");
        }
      }
      // The simulator may add one label of its own.
      valid = labels.size() == mapping.entries().size() && labels.size() < RecordLimits.MAX_LABELS;
    }
    if (!valid) {
      fields.wrong(
          key,
          "must be up to %d labels such as {app: web}, with at most %d characters in a key or value"
              .formatted(RecordLimits.MAX_LABELS - 1, RecordLimits.MAX_TEXT));
    }
    return Collections.unmodifiableSortedMap(labels);
  }

  private static Optional<String> port(String text) {
    try {
      return Optional.of(PortRange.parse(text).toString());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
