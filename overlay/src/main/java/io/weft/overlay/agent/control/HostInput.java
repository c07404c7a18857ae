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

  /** The first input, sent once: restores the saved state and starts looking for peers. */
  record Start(Instance instance) implements HostInput {

    /** Starts a host that has never been moved or restored. */
    public Start() {
      this(Instance.UNKNOWN);
    }
  }

  /** The core's next deadline has been reached. */
  record Timer() implements HostInput {}

  /**
   * How long the control thread ran, and waited for a CPU, since the last such input.
   *
   * @param delayNanos the longest time that an input spent in the thread's queue
   */
  record CpuUsage(long runNanos, long waitNanos, long delayNanos) implements HostInput {
    public CpuUsage(long runNanos, long waitNanos) {
      this(runNanos, waitNanos, 0);
    }
  }

  /** A sealed datagram; nothing about its sender is proven yet. */
  record Datagram(PeerAddress from, byte[] bytes) implements HostInput {}

  /** A path probe from the ESP socket, not yet authenticated. */
  record PathProbe(PeerAddress from, byte[] bytes) implements HostInput {}

  /** An outgoing link was established. */
  record Dialed(long linkId, NodeId peer) implements HostInput {}

  /** An outgoing link could not be established. */
  record DialFailed(long linkId, String cause) implements HostInput {}

  /** A {@link HostEffects#checkPort} succeeded. */
  record PortOpen(NodeId peer) implements HostInput {}

  /** A {@link HostEffects#checkPort} has not succeeded in time; a {@link PortOpen} may follow. */
  record PortSilent(NodeId peer) implements HostInput {}

  /** A member opened a link. */
  record Accepted(long linkId, NodeId peer, PeerAddress from) implements HostInput {}

  /** A host without a certificate opened a link, in order to join. */
  record JoinerAccepted(long linkId, PeerAddress from) implements HostInput {}

  /** A link is gone. */
  record Closed(long linkId, String cause) implements HostInput {}

  /** A message on a link. */
  record Message(long linkId, Channel channel, byte[] bytes) implements HostInput {}

  /** A message from the local Raft engine, to be sent to a peer's engine. */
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
   * The data plane has applied a plan, except for the listed failures.
   *
   * @param keysPending the peers whose SAs are not all active yet; the same version is reported
   *     again when this set changes
   */
  record PlanApplied(long version, List<PlanFailure> failures, Set<InetAddress> keysPending)
      implements HostInput {
    /** Reports a plan with no pending keys. */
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

  /** Confirms with a quorum that the local replica is current, and replies with its index. */
  record Confirm(Reply<Long> reply) implements HostInput {}

  /** Submits a registry command, and replies once the local replica has applied it. */
  record Submit(RegistryCommand command, Reply<CommandResult.Answer> reply) implements HostInput {}

  /**
   * Starts a gossip key rotation, and replies with the new key's epoch.
   *
   * @param secret 32 random bytes
   */
  record RotateGossipKey(byte[] secret, Reply<Integer> reply) implements HostInput {}

  /**
   * Starts rotating the tunnel keys with every peer, and replies with a description of the
   * rotation. A disconnected peer gets new keys when it reconnects.
   */
  record RotateTunnelKeys(Reply<TunnelRotation> reply) implements HostInput {}

  /** Deletes and then sets host labels until the next start, and replies with all labels. */
  record ChangeLabels(
      SortedMap<String, String> set, List<String> delete, Reply<SortedMap<String, String>> reply)
      implements HostInput {}

  /** Broadcasts a user event, and replies with its Lamport time without waiting for delivery. */
  record FireEvent(String name, byte[] payload, Reply<Long> reply) implements HostInput {}

  /**
   * Queries the members that match the filter, and replies when all have responded or on timeout.
   *
   * @param timeoutMillis 0 for a default that depends on the cluster's size
   */
  record Ask(
      String name, byte[] payload, QueryFilter whom, long timeoutMillis, Reply<QueryResult> reply)
      implements HostInput {}

  /** Sets the voters, or lets the cluster choose them. */
  record SetVoterPolicy(VoterPolicy policy, Reply<CommandResult.Answer> reply)
      implements HostInput {}

  /** Removes a host that is down and will not return. */
  record RemoveHost(NodeId host, Reply<CommandResult.Answer> reply) implements HostInput {}

  /** Permanently revokes a host. */
  record RevokeHost(NodeId host, Reply<CommandResult.Answer> reply) implements HostInput {}

  /** Promotes or demotes a host. */
  record SetGrant(NodeId host, Grant grant, Reply<CommandResult.Answer> reply)
      implements HostInput {}

  /** Starts a rotation, and replies once it has begun. Only a voter uses {@code next}. */
  record RotateCa(ClusterCa next, Reply<CommandResult.Answer> reply) implements HostInput {}

  /** One step in an endpoint's lifecycle. */
  record EndpointStep(EndpointRequest request) implements HostInput {}

  /** An endpoint's veth pair has disappeared from the kernel. */
  record Vanished(String endpointId) implements HostInput {}

  /** Make an endpoint on this host. */
  record Attach(AttachOrder order, Reply<LocalEndpoint> reply) implements HostInput {}

  /** Remove an endpoint of this host, by id or by name. */
  record Detach(String idOrName, Reply<LocalEndpoint> reply) implements HostInput {}

  /** Leaves the cluster gracefully; {@link HostEffects#left} follows. */
  record Leave(Reply<NodeId> reply) implements HostInput {}
}
