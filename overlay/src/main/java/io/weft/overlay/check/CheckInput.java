package io.weft.overlay.check;

import io.weft.gossip.Member;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One host's view of address management.
 *
 * @param registryIndex the replica's applied index; an endpoint with a higher fence arrived before
 *     its lease
 * @param nowMillis local wall-clock time, for quarantine expiry
 * @param members including this host
 * @param endpoints those of live members, including this host
 */
public record CheckInput(
    RegistryView registry,
    long registryIndex,
    long nowMillis,
    List<Member> members,
    SortedMap<NodeId, List<EndpointRecord>> endpoints) {

  public CheckInput {
    members = List.copyOf(members);
    endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
  }
}
