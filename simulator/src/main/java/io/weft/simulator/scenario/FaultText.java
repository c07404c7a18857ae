package io.weft.simulator.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Faults as scenario files write them. */
public final class FaultText {
  private FaultText() {}

  /** One fault in one line, such as <code>{at: 35s, for: 16s, pause: {hosts: [4]}}</code>. */
  public static String of(FaultSpec fault) {
    List<String> parts = new ArrayList<>();
    parts.add("at: " + Shape.millis(fault.atMillis()));
    if (fault.effect() instanceof Effect.Random) {
      parts.add("until: " + Shape.millis(fault.endMillis()));
    } else if (fault.forMillis() > 0) {
      parts.add("for: " + Shape.millis(fault.forMillis()));
    }
    parts.add(fault.kind().key() + ": " + body(fault));
    if (fault.effect() instanceof Effect.Partition p && p.oneWay()) {
      parts.add("oneWay: true");
    }
    return ScenarioWriter.flow(parts);
  }

  /** Without time and duration, such as {@code pause hosts [4]}. */
  public static String brief(FaultSpec fault) {
    return fault.kind().key() + " " + body(fault);
  }

  private static String body(FaultSpec fault) {
    return switch (fault.effect()) {
      case Effect.Partition e -> groups(e);
      case Effect.Ring _ -> "{}";
      case Effect.Flap e ->
          "{groups: %s, period: %s}".formatted(groups(e), Shape.millis(e.periodMillis()));
      case Effect.Block e ->
          "{between: %s, protocol: %s}".formatted(groups(e), Shape.key(e.protocol()));
      case Effect.Isolate _, Effect.Pause _, Effect.FullDisk _, Effect.Rebind _ -> hosts(fault, "");
      case Effect.Leave _, Effect.Join _, Effect.DiskCopy _ -> hosts(fault, "");
      case Effect.Wipe e -> hosts(fault, flag("replace", e.replace()));
      case Effect.Loss e -> hosts(fault, ", rate: " + Shape.percent(e.rate()));
      case Effect.Duplicate e -> hosts(fault, ", rate: " + Shape.percent(e.rate()));
      case Effect.Reorder e -> hosts(fault, ", rate: " + Shape.percent(e.rate()));
      case Effect.Delay e -> hosts(fault, ", by: " + Shape.millis(e.byMillis()));
      case Effect.Mtu e -> hosts(fault, ", to: " + e.bytes());
      case Effect.Crash e ->
          hosts(fault, flag("loseUnsynced", e.loseUnsynced()) + flag("tornWrite", e.tornWrite()));
      case Effect.ClockJump e -> hosts(fault, ", by: " + Shape.millis(e.byMillis()));
      case Effect.ClockDrift e -> hosts(fault, ", rate: " + Shape.plain(e.rate()));
      case Effect.SlowDisk e -> hosts(fault, ", factor: " + Shape.plain(e.factor()));
      case Effect.Cpu e ->
          hosts(fault, ", cores: " + Shape.plain(e.cores()) + flag("shared", e.shared()));
      case Effect.CorruptFile e -> hosts(fault, ", file: " + e.file() + ", bytes: " + e.bytes());
      case Effect.Upgrade e -> hosts(fault, ", config: " + ScenarioWriter.config(e.config()));
      case Effect.Address e -> "{host: %d, to: %s}".formatted(fault.hosts().getFirst(), e.to());
      case Effect.Random e ->
          "{kinds: %s, every: %s}"
              .formatted(
                  e.kinds().stream()
                      .map(RandomKind::key)
                      .collect(Collectors.joining(", ", "[", "]")),
                  Shape.millis(e.everyMillis()));
    };
  }

  private static String flag(String key, boolean set) {
    return set ? ", " + key + ": true" : "";
  }

  private static String hosts(FaultSpec fault, String more) {
    return "{hosts: " + names(fault.hosts()) + more + "}";
  }

  private static String groups(Effect effect) {
    return effect.groups().stream().map(FaultText::names).toList().toString();
  }

  private static String names(List<Integer> hosts) {
    return hosts.stream()
        .map(host ->
            switch (host) {
              case FaultSpec.LEADER -> FaultSpec.LEADER_WORD;
              case FaultSpec.REST -> FaultSpec.REST_WORD;
              default -> host.toString();
            })
        .collect(Collectors.joining(", ", "[", "]"));
  }
}
