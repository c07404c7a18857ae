package io.weft.simulator.scenario;

import io.weft.overlay.input.Literals;
import io.weft.overlay.input.YamlNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Parses faults. */
final class FaultParser {
  static final List<String> FILES = List.of("registry-log", "endpoints");
  private static final long MAX_JUMP_MILLIS = 3_650L * 24 * 3_600_000;
  private static final long MAX_DELAY_MILLIS = 60_000;
  private static final long MIN_PERIOD_MILLIS = 100;
  private static final long MIN_RANDOM_EVERY_MILLIS = 100;
  private static final long MIN_REPEAT_MILLIS = 100;

  /** The maximum repetitions of an entry. */
  private static final int MAX_TIMES = 10_000;

  private static final Shape<Double> CORES = Shape.decimal(0.001, 1_000);
  private static final Shape<Long> JUMP = Shape.duration(-MAX_JUMP_MILLIS, MAX_JUMP_MILLIS);
  private static final Shape<Double> DRIFT =
      Shape.decimal(PlaceParser.MIN_DRIFT, PlaceParser.MAX_DRIFT);
  private static final Shape<Integer> MTU =
      Shape.whole(PlaceParser.MIN_MTU, PlaceParser.MAX_MTU, Literals::bytes);
  private static final int MAX_FACTOR = 100_000;
  private static final int MAX_BYTES = 1_000_000;
  private static final List<String> KINDS =
      Stream.of(FaultKind.values()).map(FaultKind::key).toList();
  private static final List<String> KEYS =
      Stream.concat(Stream.of("at", "for", "every", "until", "oneWay"), KINDS.stream()).toList();
  private static final List<String> PROTOCOLS =
      Stream.of(Protocol.values()).map(Shape::key).toList();

  private final Section top;
  private final Section.Problems problems;
  private final Shape<Integer> host;
  private final Shape<Integer> hostOrLeader;
  private final Shape<Integer> groupMember;
  private final long durationMillis;
  private final SortedMap<String, String> config;
  private final AgentConfig agentConfig;

  FaultParser(
      Section top,
      List<ScenarioHost> hosts,
      long durationMillis,
      SortedMap<String, String> config,
      AgentConfig agentConfig) {
    this.top = top;
    this.problems = top.problems();
    this.host = hostShape(hosts);
    this.hostOrLeader = orWord(host, FaultSpec.LEADER_WORD, FaultSpec.LEADER);
    this.groupMember = orWord(hostOrLeader, FaultSpec.REST_WORD, FaultSpec.REST);
    this.durationMillis = durationMillis;
    this.config = config;
    this.agentConfig = agentConfig;
  }

  /** Also accepts a placeholder, unless a host has that name. */
  private static Shape<Integer> orWord(Shape<Integer> host, String word, int placeholder) {
    return new Shape<>(
        host.allowed() + ", or " + word,
        text ->
            host.read()
                .apply(text)
                .or(() -> Optional.of(placeholder).filter(_ -> text.equals(word))));
  }

  /** A host by its number or name; gives its number. */
  static Shape<Integer> hostShape(List<ScenarioHost> hosts) {
    String known =
        hosts.getLast().number() == hosts.size()
            ? "from 1 to " + hosts.size()
            : String.join(", ", hosts.stream().map(h -> "" + h.number()).toList());
    return new Shape<>(
        "a host's number (" + known + ") or its name",
        text ->
            hosts.stream()
                .filter(h -> text.equals(h.name()) || text.equals("" + h.number()))
                .map(ScenarioHost::number)
                .findFirst());
  }

  List<FaultSpec> faults() {
    List<FaultSpec> faults = new ArrayList<>();
    YamlNode node = top.get("faults").orElse(new YamlNode.Nothing(top.line()));
    if (node instanceof YamlNode.Sequence sequence) {
      for (int i = 0; i < sequence.items().size(); i++) {
        faults.addAll(fault(sequence.items().get(i), "faults[" + i + "]"));
      }
    } else if (!(node instanceof YamlNode.Nothing)) {
      problems.add(
          node.line(),
          "faults",
          "must be a list; each entry is one of " + String.join(", ", KINDS));
    }
    return faults;
  }

  /** Returns one fault per repetition of the entry. */
  private List<FaultSpec> fault(YamlNode node, String path) {
    Section entry = Section.open(node, path, problems, KEYS);
    List<FaultKind> kinds = Stream.of(FaultKind.values()).filter(k -> entry.has(k.key())).toList();
    if (kinds.size() != 1) {
      problems.add(node.line(), path, "needs exactly one of " + String.join(", ", KINDS));
      return List.of();
    }
    FaultKind kind = kinds.getFirst();
    long at = entry.required("at", Shape.duration(0, durationMillis), 0L);
    if (entry.has("for") && (kind.isInstantaneous() || kind == FaultKind.RANDOM)) {
      entry.wrong("for", "cannot be used with " + kind.key() + ", which is instantaneous");
    }
    long forMillis = entry.value("for", Shape.duration(1, ScenarioParser.MAX_MILLIS), 0L);
    boolean repeats = entry.has("every");
    if (repeats && kind == FaultKind.RANDOM) {
      entry.wrong("every", "must be nested under random");
    }
    if (entry.has("until") && !repeats && kind != FaultKind.RANDOM) {
      entry.wrong("until", "is only valid with random or 'every'; use 'for'");
    }
    if (entry.has("oneWay") && kind != FaultKind.PARTITION) {
      entry.wrong("oneWay", "is only valid with partition");
    }
    YamlNode body = entry.get(kind.key()).orElse(new YamlNode.Nothing(node.line()));
    List<FaultSpec> faults = new ArrayList<>();
    faults.add(read(kind, at, forMillis, entry, body));
    if (repeats && kind != FaultKind.RANDOM) {
      long every =
          entry.required(
              "every", Shape.duration(MIN_REPEAT_MILLIS, durationMillis), durationMillis);
      long until = entry.value("until", Shape.duration(0, durationMillis), durationMillis);
      if ((until - at) / every >= MAX_TIMES) {
        entry.wrong("every", "expands to more than %d faults".formatted(MAX_TIMES));
      }
      for (long next = at + every; next <= until && problems.errors().isEmpty(); next += every) {
        faults.add(read(kind, next, forMillis, entry, body));
      }
    }
    return Collections.unmodifiableList(faults);
  }

  private FaultSpec read(FaultKind kind, long at, long forMillis, Section entry, YamlNode node) {
    if (kind == FaultKind.PARTITION) {
      return new FaultSpec(at, forMillis, partition(entry, node));
    }
    Section f = Section.open(node, entry.at(kind.key()), problems, keys(kind));
    long millis = kind == FaultKind.RANDOM ? window(at, entry) : forMillis;
    return new FaultSpec(at, millis, hosts(kind, f), effect(kind, f));
  }

  /** The keys that may be nested under a kind. */
  private static List<String> keys(FaultKind kind) {
    return switch (kind) {
      case PARTITION -> List.of("groups", "oneWay");
      case RING -> List.of();
      case FLAP -> List.of("groups", "period");
      case BLOCK -> List.of("between", "protocol");
      case LOSS, DUPLICATE, REORDER, CLOCK_DRIFT -> List.of("hosts", "rate");
      case DELAY, CLOCK_JUMP -> List.of("hosts", "by");
      case MTU -> List.of("hosts", "to");
      case CRASH -> List.of("hosts", "loseUnsynced", "tornWrite");
      case CPU -> List.of("hosts", "cores", "shared");
      case SLOW_DISK -> List.of("hosts", "factor");
      case CORRUPT_FILE -> List.of("hosts", "file", "bytes");
      case UPGRADE -> List.of("hosts", "config");
      case ADDRESS -> List.of("host", "to");
      case RANDOM -> List.of("kinds", "every");
      case WIPE -> List.of("hosts", "replace");
      case ISOLATE, PAUSE, FULL_DISK, LEAVE, JOIN, REBIND -> List.of("hosts");
      case SNAPSHOT, RESTORE, CLONE, MIGRATE -> List.of("hosts");
    };
  }

  private Effect effect(FaultKind kind, Section f) {
    return switch (kind) {
      case PARTITION -> throw new AssertionError("a partition need not be a mapping");
      case ISOLATE -> new Effect.Isolate();
      case RING -> new Effect.Ring();
      case FLAP ->
          new Effect.Flap(
              groups(f, "groups"),
              f.required("period", Shape.duration(MIN_PERIOD_MILLIS, durationMillis), 1_000L));
      case LOSS -> new Effect.Loss(rate(f));
      case DUPLICATE -> new Effect.Duplicate(rate(f));
      case REORDER -> new Effect.Reorder(rate(f));
      case DELAY -> new Effect.Delay(f.required("by", Shape.duration(1, MAX_DELAY_MILLIS), 1L));
      case MTU -> new Effect.Mtu(f.required("to", MTU, PlaceParser.MIN_MTU));
      case BLOCK -> block(f);
      case CRASH ->
          new Effect.Crash(
              f.value("loseUnsynced", Shape.FLAG, false), f.value("tornWrite", Shape.FLAG, false));
      case PAUSE -> new Effect.Pause();
      case FULL_DISK -> new Effect.FullDisk();
      case CPU ->
          new Effect.Cpu(f.required("cores", CORES, 1.0), f.value("shared", Shape.FLAG, false));
      case SLOW_DISK ->
          new Effect.SlowDisk(f.required("factor", Shape.decimal(1, MAX_FACTOR), 1.0));
      case CLOCK_DRIFT -> new Effect.ClockDrift(f.required("rate", DRIFT, 1.0));
      case CLOCK_JUMP -> new Effect.ClockJump(f.required("by", JUMP, 0L));
      case CORRUPT_FILE ->
          new Effect.CorruptFile(
              f.required("file", Shape.choice(FILES), FILES.getFirst()),
              f.value("bytes", Shape.whole(1, MAX_BYTES), 1));
      case LEAVE -> new Effect.Leave();
      case JOIN -> new Effect.Join();
      case SNAPSHOT, RESTORE, CLONE, MIGRATE -> new Effect.DiskCopy(kind);
      case REBIND -> new Effect.Rebind();
      case WIPE -> new Effect.Wipe(f.value("replace", Shape.FLAG, false));
      case UPGRADE -> new Effect.Upgrade(agentConfig.read(f, "config", config));
      case ADDRESS -> new Effect.Address(f.required("to", Shape.ADDRESS, "10.0.0.1"));
      case RANDOM -> random(f);
    };
  }

  /** Accepts a list of groups, or a mapping. */
  private Effect partition(Section entry, YamlNode node) {
    boolean oneWay = entry.value("oneWay", Shape.FLAG, false);
    String path = entry.at(FaultKind.PARTITION.key());
    if (node instanceof YamlNode.Mapping) {
      Section f = Section.open(node, path, problems, keys(FaultKind.PARTITION));
      return new Effect.Partition(groups(f, "groups"), f.value("oneWay", Shape.FLAG, oneWay));
    }
    return new Effect.Partition(Section.groups(node, path, problems, groupMember), oneWay);
  }

  private Effect block(Section f) {
    List<List<Integer>> between = groups(f, "between");
    if (between.size() != 2) {
      f.wrong("between", "must be two groups, such as [[1], [2, 3]]");
      between = List.of(List.of(), List.of());
    }
    String protocol = f.required("protocol", Shape.choice(PROTOCOLS), PROTOCOLS.getFirst());
    return new Effect.Block(between, Protocol.valueOf(protocol.toUpperCase(Locale.ROOT)));
  }

  /** The duration of a random entry, which the file gives as an end time. */
  private long window(long at, Section entry) {
    long until = entry.value("until", Shape.duration(0, durationMillis), durationMillis);
    if (until <= at) {
      entry.wrong("until", "must be after 'at'");
    }
    return Math.max(1, until - at);
  }

  private Effect random(Section f) {
    List<RandomKind> kinds = List.of(RandomKind.values());
    if (f.has("kinds")) {
      List<String> words = kinds.stream().map(RandomKind::key).toList();
      SortedSet<String> named = new TreeSet<>(f.requiredValues("kinds", Shape.choice(words)));
      kinds = kinds.stream().filter(k -> named.contains(k.key())).toList();
    }
    return new Effect.Random(
        kinds,
        f.required("every", Shape.duration(MIN_RANDOM_EVERY_MILLIS, durationMillis), 1_000L));
  }

  private List<Integer> hosts(FaultKind kind, Section f) {
    return switch (kind) {
      case RING, FLAP, BLOCK, RANDOM -> List.of();
      case ADDRESS -> List.of(f.required("host", host, 1));
      case JOIN -> f.requiredValues("hosts", host);
      default -> f.requiredValues("hosts", hostOrLeader).stream().distinct().toList();
    };
  }

  private static double rate(Section f) {
    return f.required("rate", Shape.share(1, true), 0.0);
  }

  private List<List<Integer>> groups(Section f, String key) {
    if (!f.has(key)) {
      f.wrong("", "'" + key + "' is missing: groups of hosts, such as [[1, 2], [3, 4, 5]]");
      return List.of();
    }
    return f.get(key)
        .map(n -> Section.groups(n, f.at(key), problems, groupMember))
        .orElse(List.of());
  }
}
