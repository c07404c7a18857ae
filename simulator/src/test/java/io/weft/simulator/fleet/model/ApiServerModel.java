package io.weft.simulator.fleet.model;

import io.weft.overlay.arbiter.NodeArbiter;
import io.weft.overlay.arbiter.Roster;
import java.util.SortedMap;
import java.util.TreeMap;

/** The API objects that nodes use: Nodes, the roster and the join Secret. */
final class ApiServerModel {
  final SortedMap<String, String> nodeUids = new TreeMap<>();

  /** The host annotation, by Node UID. */
  final SortedMap<String, String> nodeHosts = new TreeMap<>();

  Roster roster = Roster.EMPTY;
  String cluster = "";
  String tokenCa = "";
  long claimedNanos;
  private int uids;

  void register(String node) {
    nodeUids.computeIfAbsent(node, _ -> "uid-" + ++uids);
  }

  String uid(String node) {
    return nodeUids.getOrDefault(node, "");
  }

  NodeArbiter.Observation observe() {
    return new NodeArbiter.Observation(
        cluster, tokenCa, roster, this::uid, node -> nodeHosts.getOrDefault(uid(node), ""));
  }

  @SuppressWarnings("ReferenceEquality") // the instance stands for the resource version
  boolean replace(Roster read, Roster next) {
    if (next.equals(read)) {
      return true;
    }
    boolean unchanged = roster == read;
    roster = unchanged ? next : roster;
    return unchanged;
  }
}
