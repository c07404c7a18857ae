package io.weft.node.resource.verify;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The checks that run between pairs of hosts. */
enum TrafficCheck {
  SMALL_PACKET(Task.Kind.SMALL),
  FULL_SIZE_PACKET(Task.Kind.FULL_SIZE),
  TCP(Task.Kind.TRANSFER),
  DNS(Task.Kind.RESOLVE),
  SERVICE_DNS(Task.Kind.RESOLVE),
  SERVICE(Task.Kind.CONNECT),
  HAIRPIN(Task.Kind.HAIRPIN),
  POLICY_DENY(Task.Kind.DENIED),
  POLICY_ALLOW(Task.Kind.CONNECT),
  POLICY_SERVICE(Task.Kind.CONNECT),
  POLICY_HAIRPIN(Task.Kind.HAIRPIN),
  POLICY_REMOVAL(Task.Kind.TRANSFER);

  final Task.Kind kind;

  TrafficCheck(Task.Kind kind) {
    this.kind = kind;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The checks that the same pair must have passed, or this check's result would mean nothing. */
  List<TrafficCheck> prerequisites() {
    return switch (this) {
      case SMALL_PACKET, DNS -> List.of();
      case FULL_SIZE_PACKET -> List.of(SMALL_PACKET);
      case TCP -> List.of(FULL_SIZE_PACKET);
      case SERVICE_DNS -> List.of(DNS);
      case SERVICE, POLICY_DENY, POLICY_ALLOW -> List.of(TCP);
      case HAIRPIN -> List.of(SERVICE);
      case POLICY_SERVICE -> List.of(SERVICE, POLICY_DENY);
      case POLICY_HAIRPIN -> List.of(HAIRPIN, POLICY_DENY);
      case POLICY_REMOVAL -> List.of(POLICY_DENY);
    };
  }

  boolean usesService() {
    return EnumSet.of(SERVICE_DNS, SERVICE, HAIRPIN, POLICY_SERVICE, POLICY_HAIRPIN).contains(this);
  }

  /** The port on which {@code weft explain} can trace a failure, if any. */
  Optional<String> tracedPort() {
    return switch (this) {
      case SMALL_PACKET, FULL_SIZE_PACKET -> Optional.of("udp/" + TestServer.OPEN_PORT);
      case TCP, POLICY_REMOVAL -> Optional.of("tcp/" + TestServer.GUARDED_PORT);
      case POLICY_ALLOW, SERVICE -> Optional.of("tcp/" + TestServer.OPEN_PORT);
      case DNS, SERVICE_DNS, HAIRPIN, POLICY_DENY, POLICY_SERVICE, POLICY_HAIRPIN ->
          Optional.empty();
    };
  }

  /** Troubleshooting advice for a failure, given that the prerequisites passed. */
  String hint(Pair pair) {
    String from = pair.from().name();
    String to = pair.to().name();
    String both = pair.isLocal() ? from : from + " and " + to;
    return switch (this) {
      case SMALL_PACKET ->
          "run 'weft explain %s %s', and 'weft doctor' on %s".formatted(from, to, both);
      case FULL_SIZE_PACKET ->
          "small packets pass: check the path MTU, and rules that match on length, on " + both;
      case TCP ->
          "UDP passes: check the firewall and the uplink's offloads (ethtool -k) on " + both;
      case DNS, SERVICE_DNS ->
          "look for dns-unavailable in the log of %s, and see 'weft peers' there".formatted(from);
      case SERVICE ->
          "the backend responds directly: check that %s has br_netfilter, and that its firewall forwards DNAT traffic on wfb*"
              .formatted(from);
      case HAIRPIN ->
          "the service works, but not for its own backend: check that the firewall on %s lets a frame leave by the port that it came from"
              .formatted(from);
      case POLICY_DENY, POLICY_ALLOW, POLICY_REMOVAL ->
          "%s does not enforce the current policy: run 'weft doctor' there, and look for firewall rules that set marks or notrack"
              .formatted(to);
      case POLICY_SERVICE, POLICY_HAIRPIN ->
          "this works without a policy: see 'weft flows --denied' and 'weft doctor' on " + both;
    };
  }
}
