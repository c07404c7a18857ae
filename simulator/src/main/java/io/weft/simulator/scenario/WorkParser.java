package io.weft.simulator.scenario;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.YamlNode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.VoterPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Parses the workload. */
final class WorkParser {
  private static final List<String> KINDS =
      Stream.concat(
              Stream.of(
                  "createNetwork",
                  "attach",
                  "churn",
                  "contend",
                  "move",
                  "traffic",
                  "removeNetwork",
                  "removeHost",
                  "rotateGossipKey",
                  "rotateTunnelKeys",
                  "voters",
                  "write"),
              FeatureParser.KINDS.stream())
          .toList();
  private static final List<String> KEYS =
      Stream.concat(Stream.of("at", "every", "until"), KINDS.stream()).toList();
  private static final int MAX_PER_HOST = 1_000;
  private static final int MAX_CONTENDED = 16;
  private static final int MAX_USERS = 64;
  private static final int MAX_MOVED = 16;

  /** Keeps the linearizability check within seconds. */
  private static final int MAX_CALLS = 5_000;

  /** The kinds that repeat. */
  private static final List<String> LASTING = List.of("churn", "contend", "move", "write");

  private static final long MIN_EVERY_MILLIS = 10;

  /** The maximum repetitions of a step. */
  private static final int MAX_TIMES = 100_000;

  /** Matches the registry's rule. */
  private static final Shape<String> NETWORK_NAME =
      Shape.text(
          "[a-z0-9][a-z0-9_.-]{0,62}",
          "1 to 63 lowercase letters, digits, '.', '_' or '-', beginning with a letter or digit");

  private final Section top;
  private final Section.Problems problems;
  private final Shape<Integer> host;
  private final Shape<Long> time;
  private final long durationMillis;
  private final SortedSet<String> created = new TreeSet<>();
  private final SortedSet<String> withoutReserve = new TreeSet<>();
  private final FeatureParser features;
  private boolean contended;

  WorkParser(Section top, List<ScenarioHost> hosts, long durationMillis) {
    this.top = top;
    this.problems = top.problems();
    this.host = FaultParser.hostShape(hosts);
    this.time = Shape.duration(0, durationMillis);
    this.durationMillis = durationMillis;
    this.features = new FeatureParser(host, durationMillis);
  }

  List<Work> workload() {
    List<Work> workload = new ArrayList<>();
    YamlNode node = top.get("workload").orElse(new YamlNode.Nothing(top.line()));
    if (node instanceof YamlNode.Sequence sequence) {
      names(sequence);
      for (int i = 0; i < sequence.items().size(); i++) {
        work(sequence.items().get(i), "workload[" + i + "]").ifPresent(workload::add);
      }
    } else if (!(node instanceof YamlNode.Nothing)) {
      problems.add(
          node.line(),
          "workload",
          "must be a list; each entry is one of " + String.join(", ", KINDS));
    }
    features.checkAgainst(workload);
    return workload;
  }

  private void names(YamlNode.Sequence sequence) {
    for (YamlNode item : sequence.items()) {
      contended |= item instanceof YamlNode.Mapping any && any.get("contend") != null;
      if (item instanceof YamlNode.Mapping entry
          && entry.get("createNetwork") instanceof YamlNode.Entry(int _, String _, YamlNode body)
          && body instanceof YamlNode.Mapping inner
          && inner.get("name") instanceof YamlNode.Entry(int _, String _, YamlNode name)
          && name instanceof YamlNode.Scalar scalar) {
        created.add(scalar.text());
        if (inner.get("reserve") == null) {
          withoutReserve.add(scalar.text());
        }
      }
    }
  }

  private Optional<Work> work(YamlNode node, String path) {
    Section fields = Section.open(node, path, problems, KEYS);
    List<String> kinds = KINDS.stream().filter(fields::has).toList();
    if (kinds.size() != 1) {
      problems.add(node.line(), path, "needs exactly one of " + String.join(", ", KINDS));
      return Optional.empty();
    }
    String kind = kinds.getFirst();
    YamlNode body = fields.get(kind).orElse(new YamlNode.Nothing(node.line()));
    if (!LASTING.contains(kind) && fields.has("every")) {
      fields.wrong("every", "is only valid with " + String.join(", ", LASTING));
    } else if (!LASTING.contains(kind) && fields.has("until") && !kind.equals("failBackends")) {
      fields.wrong(
          "until", "is only valid with " + String.join(", ", LASTING) + " and failBackends");
    }
    if (FeatureParser.KINDS.contains(kind)) {
      return Optional.of(features.read(kind, fields, body, known()));
    }
    return Optional.of(
        switch (kind) {
          case "createNetwork" -> create(fields, body);
          case "attach" -> attach(fields, body);
          case "churn" -> churn(fields, body);
          case "contend" -> contend(fields, body);
          case "move" -> move(fields, body);
          case "write" -> {
            Section.open(body, fields.at(kind), problems, List.of());
            long every = every(fields);
            yield new Work.Write(
                fields.value("at", time, every),
                every,
                fields.value("until", time, durationMillis));
          }
          case "traffic" -> {
            Section traffic = Section.open(body, fields.at(kind), problems, List.of("network"));
            yield new Work.Traffic(
                fields.required("at", time, 0L), traffic.required("network", known(), "?"));
          }
          case "removeHost" -> {
            Section remove = Section.open(body, fields.at(kind), problems, List.of("host"));
            yield new Work.RemoveHost(
                fields.required("at", time, 0L), remove.required("host", host, 1));
          }
          case "voters" -> voters(fields, body);
          case "rotateGossipKey" -> {
            Section.open(body, fields.at(kind), problems, List.of());
            yield new Work.RotateGossipKey(fields.required("at", time, 0L));
          }
          case "rotateTunnelKeys" -> {
            Section rotate = Section.open(body, fields.at(kind), problems, List.of("viaRegistry"));
            yield new Work.RotateTunnelKeys(
                fields.required("at", time, 0L), rotate.value("viaRegistry", Shape.FLAG, false));
          }
          default -> {
            Section remove = Section.open(body, fields.at(kind), problems, List.of("name"));
            yield new Work.RemoveNetwork(
                fields.required("at", time, 0L), remove.required("name", known(), "?"));
          }
        });
  }

  private Shape<String> known() {
    return created.isEmpty()
        ? new Shape<>("a network that the workload creates; it creates none", _ -> Optional.empty())
        : Shape.reference(List.copyOf(created));
  }

  private Work create(Section fields, YamlNode body) {
    Section create =
        Section.open(
            body, fields.at("createNetwork"), problems, List.of("name", "subnet", "reserve"));
    Work.CreateNetwork work =
        new Work.CreateNetwork(
            fields.required("at", time, 0L),
            create.required("name", NETWORK_NAME, "?"),
            create.required("subnet", Shape.SUBNET, "10.32.0.0/16"),
            create.has("reserve") ? create.required("reserve", Shape.SUBNET, "?") : null);
    String reserve = work.reserve();
    if (reserve != null
        && !reserve.equals("?")
        && !IpPrefix.parseSubnet(work.subnet()).contains(IpPrefix.parseSubnet(reserve))) {
      create.wrong("reserve", "must be a part of the subnet " + work.subnet());
    }
    if (contended && work.name().startsWith(Work.Contend.PREFIX)) {
      create.wrong(
          "name", "names that begin with " + Work.Contend.PREFIX + " are reserved for contend");
    }
    if (contended
        && IpPrefix.parseSubnet(Work.Contend.SUBNETS)
            .overlaps(IpPrefix.parseSubnet(work.subnet()))) {
      create.wrong("subnet", "subnets in " + Work.Contend.SUBNETS + " are reserved for contend");
    }
    return work;
  }

  private Work attach(Section fields, YamlNode body) {
    Section attach =
        Section.open(
            body,
            fields.at("attach"),
            problems,
            List.of("network", "perHost", "hosts", "labels", "dns", "ip"));
    List<Integer> hosts = attach.has("hosts") ? attach.requiredValues("hosts", host) : List.of();
    int perHost = attach.value("perHost", Shape.whole(1, MAX_PER_HOST), 1);
    if (attach.has("ip") && hosts.size() * perHost != 1) {
      attach.wrong("ip", "is for one endpoint; list one host in 'hosts', and omit 'perHost'");
    }
    return new Work.Attach(
        fields.required("at", time, 0L),
        attach.required("network", known(), "?"),
        perHost,
        hosts,
        FeatureParser.labels(attach, "labels"),
        attach.value("dns", Shape.FLAG, false),
        attach.has("ip") ? attach.required("ip", Shape.ADDRESS, "?") : null);
  }

  private Work voters(Section fields, YamlNode body) {
    Section voters =
        Section.open(
            body, fields.at("voters"), problems, List.of("hosts", "count", "replaceAfter"));
    if (voters.has("hosts") && voters.has("count")) {
      voters.wrong("count", "cannot be combined with hosts");
    }
    return new Work.SetVoters(
        fields.required("at", time, 0L),
        voters.has("hosts") ? voters.requiredValues("hosts", host) : List.of(),
        voters.value("count", Shape.whole(1, RegistryLimits.MAX_VOTERS), 0),
        voters.value(
            "replaceAfter",
            Shape.duration(
                RegistryLimits.MIN_REPLACE_AFTER_MILLIS, RegistryLimits.MAX_REPLACE_AFTER_MILLIS),
            VoterPolicy.AUTOMATIC.replaceAfterMillis()));
  }

  private Work move(Section fields, YamlNode body) {
    Section move = Section.open(body, fields.at("move"), problems, List.of("network", "addresses"));
    long every = every(fields);
    String network = move.required("network", known(), "?");
    if (withoutReserve.contains(network)) {
      move.wrong("network", "must be a network created with 'reserve'");
    }
    return new Work.Move(
        fields.value("at", time, every),
        every,
        fields.value("until", time, durationMillis),
        network,
        move.value("addresses", Shape.whole(1, MAX_MOVED), 1));
  }

  private long every(Section fields) {
    long every =
        fields.required("every", Shape.duration(MIN_EVERY_MILLIS, durationMillis), durationMillis);
    if (durationMillis / every > MAX_TIMES) {
      fields.wrong(
          "every", "repeats more than %d times in the scenario's duration".formatted(MAX_TIMES));
    }
    return every;
  }

  private Work contend(Section fields, YamlNode body) {
    Section contend =
        Section.open(body, fields.at("contend"), problems, List.of("networks", "users", "ballast"));
    long every = every(fields);
    Work.Contend work =
        new Work.Contend(
            fields.value("at", time, every),
            every,
            fields.value("until", time, durationMillis),
            contend.value("networks", Shape.whole(1, MAX_CONTENDED), 1),
            contend.value("users", Shape.whole(1, MAX_USERS), 2),
            contend.value("ballast", Shape.whole(0, Work.Contend.MAX_BALLAST), 0));
    if (work.calls() > MAX_CALLS) {
      contend.wrong(
          "users",
          "about %d calls are too many to check (limit %d): use fewer users or a longer interval"
              .formatted(work.calls(), MAX_CALLS));
    }
    return work;
  }

  private Work churn(Section fields, YamlNode body) {
    Section churn =
        Section.open(body, fields.at("churn"), problems, List.of("network", "fraction"));
    long every = every(fields);
    long at = fields.value("at", time, every);
    long until = fields.value("until", time, durationMillis);
    double fraction = churn.required("fraction", Shape.share(1, true), 1.0);
    if (fraction == 0) {
      churn.wrong("fraction", "must be above 0%");
    }
    return new Work.Churn(at, every, until, churn.required("network", known(), "?"), fraction);
  }
}
