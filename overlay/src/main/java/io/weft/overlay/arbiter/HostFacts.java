package io.weft.overlay.arbiter;

import io.weft.gossip.Member;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.health.ClusterProblems;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.identity.Pem;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state that the arbiter needs from a host's core, copied between two steps.
 *
 * @param ca the fingerprint of the replica's CA; empty without a replica
 * @param active the registered hosts, with their names
 * @param live the members that gossip reaches, this host included
 * @param raftVoters the local engine's configuration; empty on a non-voter
 * @param quorum whether this host or a live member is in touch with a quorum
 * @param reclaimed whether the replica leases this host every address that it uses
 * @param workers the active hosts with the worker role
 * @param claims those of the live workers
 */
public record HostFacts(
    NodeIdentity identity,
    long recoveryEpoch,
    long index,
    String ca,
    SortedMap<NodeId, String> active,
    SortedSet<NodeId> live,
    List<NodeId> voters,
    List<NodeId> raftVoters,
    List<NodeId> caKeyHolders,
    boolean quorum,
    boolean reclaimed,
    boolean recovering,
    long quarantineMillis,
    SortedSet<NodeId> workers,
    SortedMap<NodeId, WorkerClaim> claims) {

  public static HostFacts of(ReplicaQueries core) {
    RegistryView view = core.registry();
    SortedMap<NodeId, String> active = new TreeMap<>();
    view.hosts().stream()
        .filter(h -> h.state() == HostState.ACTIVE)
        .forEach(h -> active.put(h.id(), h.name()));
    SortedSet<NodeId> live = new TreeSet<>();
    core.members().stream().filter(Member::present).forEach(member -> live.add(member.id()));
    SortedSet<NodeId> workers = new TreeSet<>(active.keySet());
    workers.removeIf(view::isAdmin);
    SortedMap<NodeId, WorkerClaim> claims = new TreeMap<>();
    core.members().stream()
        .filter(m -> m.present() && workers.contains(m.id()))
        .forEach(m -> WorkerClaim.of(m.labels()).ifPresent(claim -> claims.put(m.id(), claim)));
    boolean liveLeader =
        core.voterRoles().entrySet().stream()
            .anyMatch(role -> role.getValue().equals("leader") && live.contains(role.getKey()));
    return new HostFacts(
        core.identity(),
        view.recoveryEpoch(),
        core.registryIndex(),
        view.caCertificate().map(HostFacts::fingerprint).orElse(""),
        active,
        live,
        List.copyOf(view.wantedVoters()),
        core.engine().voterIds(),
        view.caKeyHolders().stream().map(Host::id).toList(),
        liveLeader || (core.registryInReach() && core.registryAgeMillis().isEmpty()),
        view.recoveryEpoch() == 0 || core.hasReclaimedLeases(),
        view.isRecovering(),
        view.quarantineMillis(),
        workers,
        claims);
  }

  NodeId id() {
    return identity.id();
  }

  /** A list for messages, by Node name where there is one. */
  String names(List<NodeId> hosts, Roster roster) {
    return ClusterProblems.names(
        hosts.stream()
            .map(id ->
                Optional.ofNullable(roster.hosts().get(id))
                    .map(Roster.Entry::node)
                    .orElse(active.getOrDefault(id, id.shortForm())))
            .toList());
  }

  private static String fingerprint(Blob der) {
    try {
      return ClusterCa.fingerprint(Pem.certificate(der.toByteArray()));
    } catch (CertificateException e) {
      throw new IllegalStateException("the registry's CA certificate is malformed", e);
    }
  }
}
