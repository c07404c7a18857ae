package io.weft.overlay.agent.control;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.consensus.EngineTask;
import io.weft.overlay.dns.HostProbe;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.service.ProbeOrder;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.tls.SecureStream;
import io.weft.vxlan.desired.DesiredState;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The I/O that a step of {@code HostCore} requests. Except for {@link #saveRegistry}, the {@code
 * save} methods return only when the data is durable, so later messages may depend on it. Nothing
 * else blocks.
 */
public interface HostEffects {

  /** Sends a sealed datagram; it may be lost. */
  void sendDatagram(PeerAddress to, byte[] bytes);

  /** Sends a sealed path probe from the ESP socket, so that it shares the frames' NAT mapping. */
  default void sendPathProbe(PeerAddress to, byte[] bytes) {}

  /** Opens a link; null expects any member. */
  void dial(long linkId, PeerAddress to, @Nullable NodeId expected);

  /**
   * Opens and closes a TCP connection; the result is a {@link HostInput.PortOpen} or a {@link
   * HostInput.PortSilent}.
   */
  default void checkPort(NodeId peer, PeerAddress address) {}

  /** Closes a link. */
  void closeLink(long linkId);

  /** Sends on a link. */
  void sendLink(long linkId, Channel channel, byte[] bytes);

  /** Creates one end of the TLS stream of a relayed link. */
  SecureStream newStream(boolean client);

  /** Gives the consensus engine a task; {@link HostInput.EngineTaskEnded} follows. */
  void engineTask(EngineTask task);

  /** Delivers a peer's Raft message to the local engine. */
  void engineReceive(NodeId from, byte[] message);

  /** Delivers a Raft message from a node that this host does not know as a voter. */
  void engineReceiveFromOutside(NodeId from, byte[] message);

  /** Tells the engine whether a peer is linked. */
  void enginePeer(NodeId peer, boolean up);

  /** Notifies the engine that a voter is suspected. */
  void engineSuspect(NodeId voter);

  /** Submits a command; {@link HostInput.Submitted} or {@code SubmitFailed} follows. */
  void engineSubmit(long requestId, byte[] command);

  /** Makes this the data plane's desired state; {@link HostInput.PlanApplied} follows. */
  void plan(long version, DesiredState desired);

  /** Makes an endpoint's interfaces; {@link HostInput.Wired} follows. */
  void wire(WireOrder order);

  /** Removes an endpoint's interfaces; {@link HostInput.Unwired} follows. */
  void unwire(String endpointId);

  /** Removes an address from the ARP or ND caches of these network namespaces. */
  default void forgetNeighbour(InetAddress ip, List<String> namespaces) {}

  /** Runs a health check; its result follows as an input. */
  default void probeBackend(ProbeOrder order) {}

  /** Checks a silent peer's data plane; a success returns as an input. */
  default void probeHost(HostProbe probe) {}

  /**
   * Saves this host's endpoints, after repeating any write that {@link Storage.WriteFailed}
   * reported.
   *
   * @throws java.io.UncheckedIOException if either fails; the message names the path
   */
  void saveLocal(LocalState state);

  /**
   * Saves the registry replica, so that the host can start without its peers. The write may be
   * asynchronous, but is durable before a later {@link #saveLocal} returns and before {@link #left}
   * ends the process. A newer save may supersede a pending one.
   */
  void saveRegistry(long index, byte[] state);

  /** Like {@link #saveRegistry}, but lets a disk that has the base write only the entries. */
  default void saveRegistryTail(RegistryTail tail) {
    HostOptions.SavedRegistry whole = tail.replay();
    saveRegistry(whole.index(), whole.state().toByteArray());
  }

  /**
   * Saves the gossip keyring.
   *
   * @return whether it is durable; if not, this host keeps using the previous one
   */
  boolean saveGossipKeys(GossipKeys keys);

  /**
   * Saves this host's certificate and trusted CAs after the registry replica, and uses them for new
   * links.
   *
   * @return whether they are durable; if not, this host keeps using the previous ones
   */
  default boolean saveIdentity(NodeIdentity identity) {
    return false;
  }

  /**
   * Saves the other members' addresses, for a start without seeds.
   *
   * @return whether they are on disk
   */
  boolean savePeers(List<KnownPeer> peers);

  /** Saves which peers have a tunnel off its default path, and returns whether that is durable. */
  default boolean saveDetours(List<NodeId> peers) {
    return false;
  }

  /** Saves which peers have a tunnel alias, and returns whether that is durable. */
  default boolean saveAliased(List<NodeId> peers) {
    return false;
  }

  /**
   * Rejects all further handshakes with a revoked peer. Called once per peer and run. If the peer
   * is this host, the process should exit.
   */
  default void shutOut(NodeId peer) {}

  /** Notifies the registry's watchers, before any reply that depends on the update. */
  default void registryUpdated(RegistryUpdate update) {}

  /**
   * Saves the record of this directory's use. If it is {@link Instance#halted}, the process ends.
   */
  default void saveInstance(Instance instance) {}

  /** The wall clock, for certificates and the order of probes; 0 to go by the log's time. */
  default long wallMillis() {
    return 0;
  }

  /** Generates the CA that replaces this one. */
  default ClusterCa nextCa(ClusterCa current, Instant now) {
    return ClusterCa.successor(current.certificate(), now);
  }

  /** Publishes an event for the operator. */
  void emit(HostEvent event);

  /** The cluster has been left; the process should end. */
  void left();
}
