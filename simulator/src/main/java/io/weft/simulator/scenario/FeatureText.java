package io.weft.simulator.scenario;

import io.weft.overlay.input.BitRate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes {@link FeatureWork} as {@link FeatureParser} reads it. */
final class FeatureText {
  private FeatureText() {}

  static String of(FeatureWork work) {
    String until =
        work instanceof FeatureWork.FailBackends w
            ? ", until: " + Shape.millis(w.untilMillis())
            : "";
    String body = body(work);
    return "{at: %s%s, %s: {network: %s%s}}"
        .formatted(
            Shape.millis(work.atMillis()),
            until,
            work.key(),
            ScenarioWriter.quoted(work.network()),
            body.isEmpty() ? "" : ", " + body);
  }

  private static String body(FeatureWork work) {
    return switch (work) {
      case Work.CreateService w -> name(w.name()) + select(w.select()) + balancing(w.balancing());
      case FeatureWork.RemoveService w -> name(w.name());
      case FeatureWork.SplitService w ->
          name(w.name()) + ", split: " + ScenarioWriter.quoted(w.split());
      case FeatureWork.FailBackends w -> "hosts: " + w.hosts();
      case FeatureWork.DrainBackends w -> name(w.name()) + ", hosts: " + w.hosts();
      case FeatureWork.DnsRecord w ->
          name(w.name())
              + ", action: "
              + w.action()
              + (w.addresses().isEmpty() ? "" : ", addresses: " + w.addresses());
      case FeatureWork.LimitBandwidth w ->
          "ingress: %s, egress: %s".formatted(BitRate.text(w.ingress()), BitRate.text(w.egress()));
      case FeatureWork.DeclareRoute w ->
          "subnet: %s, hosts: %s%s"
              .formatted(w.subnet(), w.hosts(), w.prune() ? ", prune: true" : "");
      case FeatureWork.ApplyPolicy w ->
          name(w.name())
              + select(w.select())
              + rules("allow", "from", w.ingress())
              + rules("egress", "to", w.egress());
      case FeatureWork.DeclareIdentity w ->
          name(w.name())
              + select(w.select())
              + ", hosts: %s, lifetime: %s".formatted(w.hosts(), Shape.millis(w.lifetimeMillis()));
      case FeatureWork.RemoveIdentity w -> name(w.name());
      case FeatureWork.RemovePolicy w -> name(w.name());
      case FeatureWork.Resolve w ->
          name(w.name())
              + select(w.select())
              + ", subnet: %s, count: %d".formatted(w.subnet(), w.count());
      case FeatureWork.FlushRuleset _ -> "";
      case FeatureWork.AdvertiseRoute w ->
          "subnet: %s, hosts: %s, metric: %d".formatted(w.subnet(), w.hosts(), w.metric());
      case FeatureWork.WithdrawRoute w -> "subnet: %s, hosts: %s".formatted(w.subnet(), w.hosts());
    };
  }

  private static String name(String name) {
    return "name: " + ScenarioWriter.quoted(name);
  }

  private static String select(Map<String, String> labels) {
    return ", select: " + ScenarioWriter.pairs(labels);
  }

  private static String balancing(Work.Balancing b) {
    return b.equals(Work.Balancing.DEFAULT)
        ? ""
        : ", algorithm: %s, healthInterval: %s, maxFails: %d, ejectTime: %s"
            .formatted(
                b.algorithm(),
                Shape.millis(b.intervalMillis()),
                b.maxFails(),
                Shape.millis(b.ejectMillis()));
  }

  private static String rules(String key, String peers, @Nullable List<FeatureWork.Rule> rules) {
    return rules == null
        ? ""
        : ", " + key + ": " + rules.stream().map(rule -> rule(peers, rule)).toList();
  }

  private static String rule(String peers, FeatureWork.Rule rule) {
    List<String> parts = new ArrayList<>();
    if (rule.peers() != null) {
      parts.add(peers + ": " + ScenarioWriter.pairs(rule.peers()));
    }
    if (rule.cidr() != null) {
      parts.add("cidr: " + rule.cidr());
    }
    if (!rule.domains().isEmpty()) {
      parts.add("domain: " + rule.domains().stream().map(ScenarioWriter::quoted).toList());
    }
    if (!rule.privateRanges().isEmpty()) {
      parts.add("private: " + rule.privateRanges());
    }
    if (!rule.ports().isEmpty()) {
      parts.add("ports: " + rule.ports());
    }
    return ScenarioWriter.flow(parts);
  }
}
