package io.weft.simulator.checker;

import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Checks that no address or block is assigned twice and no acknowledged endpoint is lost.
 *
 * <ul>
 *   <li>INV-IPAM-1: an endpoint owns its address exclusively from the attach response until a
 *       detach request that is not refused. No block has two holders, within or across reads.
 *   <li>INV-IPAM-2: an endpoint's address lies in a block that its host holds.
 *   <li>INV-SYN-1 and -2: after the heal, every host shows all acknowledged endpoints and no
 *       detached ones. Indeterminate operations may go either way.
 * </ul>
 */
public final class AddressChecker implements Checker {
  private static final String HELD = "held";

  @Override
  public String name() {
    return "addresses";
  }

  @Override
  public Verdict check(List<Operation> history) {
    Findings findings = new Findings();
    Map<String, Operation> open = new TreeMap<>();
    for (Operation operation : Departures.asDetaching(FailedCalls.without(history))) {
      if (operation.type() == OperationType.INVOKE) {
        open.put(operation.process(), operation);
        if (operation.f().equals(AddressCalls.DETACH)) {
          findings.detaching(operation);
        }
        continue;
      }
      Operation invoked = open.remove(operation.process());
      JsonNode value = operation.value();
      if (operation.type() == OperationType.OK && value != null && invoked != null) {
        switch (operation.f()) {
          case AddressCalls.ATTACH -> findings.attached(invoked, operation, value);
          case AddressCalls.DETACH -> findings.detached(value);
          case AddressCalls.READ -> findings.read(operation, value);
          default -> {}
        }
      }
    }
    findings.violations.sort(Comparator.comparingLong(Verdict.Violation::timeNanos));
    return Verdict.of(name(), findings.violations, List.of(), findings.observations);
  }

  private static String text(JsonNode node, String key) {
    return node.path(key).asString("");
  }

  private static final class Findings {
    final List<Verdict.Violation> violations = new ArrayList<>();
    long observations;

    /** Acknowledged endpoints without a detach request, by ID. */
    private final Map<String, JsonNode> live = new TreeMap<>();

    /** The IDs of the live endpoints, by network and address. */
    private final Map<String, String> idsByAddress = new TreeMap<>();

    /** The history index of each acknowledgement, by ID. */
    private final Map<String, Long> acknowledgedAt = new TreeMap<>();

    /** Detach requests by ID; true once acknowledged. */
    private final Map<String, Boolean> gone = new TreeMap<>();

    /** The holder of each block, by network and block. */
    private final Map<String, String> holders = new TreeMap<>();

    private void violated(String invariant, Operation at, String detail) {
      violations.add(new Verdict.Violation(invariant, at.timeNanos(), detail));
    }

    private static String address(JsonNode endpoint) {
      return text(endpoint, "network") + " " + text(endpoint, "ip");
    }

    void attached(Operation invoked, Operation operation, JsonNode endpoint) {
      observations++;
      String id = text(endpoint, "id");
      String other = idsByAddress.get(address(endpoint));
      // A detach may precede the attach response. Then only an endpoint that held the address
      // throughout the call is a certain conflict.
      boolean ended = gone.containsKey(id);
      if (!ended) {
        live.put(id, endpoint);
        idsByAddress.put(address(endpoint), id);
        acknowledgedAt.put(id, operation.index());
      }
      if (other != null && (!ended || acknowledgedAt.getOrDefault(other, 0L) < invoked.index())) {
        violated(
            "INV-IPAM-1",
            operation,
            "%s was assigned to %s while in use by %s".formatted(address(endpoint), id, other));
      }
    }

    void detaching(Operation operation) {
      JsonNode value = operation.value();
      if (value == null) {
        return;
      }
      String id = text(value, "id");
      gone.putIfAbsent(id, false);
      JsonNode endpoint = live.remove(id);
      if (endpoint != null) {
        idsByAddress.remove(address(endpoint), id);
      }
    }

    void detached(JsonNode value) {
      gone.replace(text(value, "id"), true);
    }

    void read(Operation operation, JsonNode view) {
      String observer = text(view, "observer");
      String network = text(view, "network");
      List<JsonNode> held = new ArrayList<>();
      for (JsonNode lease : view.path("leases")) {
        if (text(lease, "state").equals(HELD)) {
          held.add(lease);
          held(operation, observer, network, lease);
        }
      }
      Map<String, JsonNode> shown = new TreeMap<>();
      Map<String, String> addresses = new TreeMap<>();
      for (JsonNode endpoint : view.path("endpoints")) {
        String id = text(endpoint, "id");
        observations++;
        shown.put(id, endpoint);
        @Nullable String other = addresses.put(text(endpoint, "ip"), id);
        if (other != null) {
          violated(
              "INV-IPAM-1",
              operation,
              "%s shows %s at %s and at %s".formatted(observer, text(endpoint, "ip"), other, id));
        }
        if (gone.getOrDefault(id, false)) {
          violated("INV-SYN-2", operation, observer + " shows " + id + ", which was detached");
        }
        if (held.stream().noneMatch(lease -> covers(lease, endpoint))) {
          violated(
              "INV-IPAM-2",
              operation,
              "%s shows %s at %s, outside the blocks that %s holds"
                  .formatted(observer, id, text(endpoint, "ip"), text(endpoint, "host")));
        }
      }
      for (JsonNode endpoint : live.values()) {
        if (text(endpoint, "network").equals(network)) {
          observations++;
          JsonNode found = shown.get(text(endpoint, "id"));
          if (found == null || !text(found, "ip").equals(text(endpoint, "ip"))) {
            violated(
                "INV-SYN-1",
                operation,
                "%s does not show %s, which was acknowledged, at %s"
                    .formatted(observer, text(endpoint, "id"), text(endpoint, "ip")));
          }
        }
      }
    }

    private void held(Operation operation, String observer, String network, JsonNode lease) {
      observations++;
      String block = network + " " + text(lease, "block");
      String holder = text(lease, "holder");
      @Nullable String other = holders.put(block, holder);
      if (other != null && !other.equals(holder)) {
        violated(
            "INV-IPAM-1",
            operation,
            "%s is held by %s and by %s, as %s shows".formatted(block, other, holder, observer));
      }
    }

    private static boolean covers(JsonNode lease, JsonNode endpoint) {
      if (!text(lease, "holder").equals(text(endpoint, "host"))) {
        return false;
      }
      String[] block = text(lease, "block").split("/", -1);
      byte[] base = InetAddress.ofLiteral(block[0]).getAddress();
      byte[] ip = InetAddress.ofLiteral(text(endpoint, "ip")).getAddress();
      int hostBits = Byte.SIZE * base.length - Integer.parseInt(block[1]);
      return base.length == ip.length
          && new BigInteger(1, base).xor(new BigInteger(1, ip)).bitLength() <= hostBits;
    }
  }
}
