package io.weft.overlay.agent.control;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.EngineTask;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** An input of a step. A feature may define its own in its package. Arrays are not copied. */
@SuppressWarnings("ArrayRecordComponent") // messages in passing: never compared, never changed
public interface HostInput {

  /** The process begins: take up what is on disk, look for the others. Once, as the first. */
  record Start(Instance instance) implements HostInput {

    /** For a host that has never been moved or restored. */
    public Start() {
      this(Instance.UNKNOWN);
    }
  }

  /** The deadline that the core named has come. */
  record Timer() implements HostInput {}

  /** How long the control thread ran, and waited for a CPU, since the last such input. */
  record CpuUsage(long runNanos, long waitNanos) implements HostInput {}

  /** A sealed datagram; nothing about its sender is proven yet. */
  record Datagram(PeerAddress from, byte[] bytes) implements HostInput {}

  /** A path probe from the ESP socket, not yet authenticated. */
  record PathProbe(PeerAddress from, byte[] bytes) implements HostInput {}

  /** The transport's answer to a dial. */
  record Dialed(long linkId, NodeId peer) implements HostInput {}

  /** The transport's other answer to a dial. */
  record DialFailed(long linkId, String cause) implements HostInput {}

  /** A {@link HostEffects#checkPort} succeeded. */
  record PortOpen(NodeId peer) implements HostInput {}

  /** A member opened a link. */
  record Accepted(long linkId, NodeId peer, PeerAddress from) implements HostInput {}

  /** A host without a certificate opened a link, in order to join. */
  record JoinerAccepted(long linkId, PeerAddress from) implements HostInput {}

  /** A link is gone. */
  record Closed(long linkId, String cause) implements HostInput {}

  /** A message on a link. */
  record Message(long linkId, Channel channel, byte[] bytes) implements HostInput {}

  /** The consensus engine wants this carried to its counterpart. */
  record EngineSends(NodeId to, byte[] message) implements HostInput {}

  /** The engine committed a command here. */
  record Committed(long index, long timeMillis, byte[] command) implements HostInput {}

  /** The engine replaced its state by a snapshot. */
  record Restored(long index, byte[] state) implements HostInput {}

  /** The engine's role, term, leader or voters changed. */
  record EngineChanged(EngineStatus status) implements HostInput {}

  /** The engine stopped on an I/O error. Its current task may never end. */
  record EngineDiskFailed(String cause) implements HostInput {}

  /** A task that was given to the engine has ended; error is null when it was carried out. */
  record EngineTaskEnded(EngineTask task, @Nullable String error) implements HostInput {}

  /** The engine's answer to a submitted command. */
  record Submitted(long requestId, byte[] result) implements HostInput {}

  /** The engine could not commit a submitted command; it may still take effect later. */
  record SubmitFailed(long requestId, String cause) implements HostInput {}

  /**
   * The data plane has applied a plan, except for what failed.
   *
   * @param keysPending the peers whose associations are not all at work yet; when that changes, the
   *     same version is told again
   */
  record PlanApplied(long version, List<PlanFailure> failures, Set<InetAddress> keysPending)
      implements HostInput {
    /** With all associations at work. */
    public PlanApplied(long version, List<PlanFailure> failures) {
      this(version, failures, Set.of());
    }
  }

  /**
   * The data plane repaired an external change to Weft's kernel state.
   *
   * @param found a description of the drift
   */
  record DriftRepaired(String found) implements HostInput {}

  /** Another program deleted these security associations with a peer from the kernel. */
  record KeysLost(InetAddress peer, Set<Integer> spis) implements HostInput {}

  /** An endpoint's interface was made, or could not be. */
  record Wired(String endpointId, @Nullable String error) implements HostInput {}

  /** An endpoint's interface is gone, or could not be removed. */
  record Unwired(String endpointId, @Nullable String error) implements HostInput {}

  /** The traffic sent to a peer since the previous report. */
  record Carried(InetAddress peer, long packets, long bytes) implements HostInput {}

  /**
   * See that this host's copy of the registry is as new as the registry itself: a majority of the
   * voters says so. Answered with the index that it is at then.
   */
  record Confirm(Reply<Long> reply) implements HostInput {}

  /** Bring a command to the registry; answered once this host's own view holds it. */
  record Submit(RegistryCommand command, Reply<CommandResult.Answer> reply) implements HostInput {}

  /**
   * Put another gossip key in the place of the present one; answered with its epoch when the
   * rotation has begun.
   *
   * @param secret 32 random bytes
   */
  record RotateGossipKey(byte[] secret, Reply<Integer> reply) implements HostInput {}

  /**
   * Agree on fresh tunnel keys with every peer; answered with what that has to do. A peer without a
   * link gets fresh ones in any case once there is one.
   */
  record RotateTunnelKeys(Reply<TunnelRotation> reply) implements HostInput {}

  /** Delete some of this host's labels, then set some, until its next start; answered with all. */
  record ChangeLabels(
      SortedMap<String, String> set, List<String> delete, Reply<SortedMap<String, String>> reply)
      implements HostInput {}

  /** Fire a user's event, for all members; answered with its Lamport time when it is on its way. */
  record FireEvent(String name, byte[] payload, Reply<Long> reply) implements HostInput {}

  /**
   * Ask the members that the filter meets; answered when all have, or with the time.
   *
   * @param timeoutMillis 0: as long as the size of the cluster takes
   */
  record Ask(
      String name, byte[] payload, QueryFilter whom, long timeoutMillis, Reply<QueryResult> reply)
      implements HostInput {}

  /** Say who votes, or that the cluster is to choose; asked of a voter. */
  record SetVoterPolicy(VoterPolicy policy, Reply<CommandResult.Answer> reply)
      implements HostInput {}

  /** Say that a host that is not there will not come back; asked of a voter. */
  record RemoveHost(NodeId host, Reply<CommandResult.Answer> reply) implements HostInput {}

  /** Permanently revokes a host. Send this to a voter. */
  record RevokeHost(NodeId host, Reply<CommandResult.Answer> reply) implements HostInput {}

  /** Promotes or demotes a host. */
  record SetGrant(NodeId host, Grant grant, Reply<CommandResult.Answer> reply)
      implements HostInput {}

  /**
   * Put this CA in the place of the present one; asked of a voter, answered when that has begun.
   */
  record RotateCa(ClusterCa next, Reply<CommandResult.Answer> reply) implements HostInput {}

  /** One step in an endpoint's lifecycle. */
  record EndpointStep(EndpointRequest request) implements HostInput {}

  /** An endpoint's veth pair has disappeared from the kernel. */
  record Vanished(String endpointId) implements HostInput {}

  /** Make an endpoint on this host. */
  record Attach(AttachOrder order, Reply<LocalEndpoint> reply) implements HostInput {}

  /** Remove an endpoint of this host, by id or by name. */
  record Detach(String idOrName, Reply<LocalEndpoint> reply) implements HostInput {}

  /** Leave the cluster in good order; {@link HostEffects#left} follows. */
  record Leave(Reply<NodeId> reply) implements HostInput {}
}
