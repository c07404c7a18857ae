package io.weft.node.agent;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.node.api.Json;
import io.weft.node.datadir.HostFiles;
import io.weft.node.datadir.InstanceFile;
import io.weft.node.datadir.PeerIdFile;
import io.weft.node.datadir.RegistryWriter;
import io.weft.node.dataplane.DataPlaneWorker;
import io.weft.node.dns.host.HostProber;
import io.weft.node.events.AuditTrail;
import io.weft.node.events.EventLog;
import io.weft.node.events.FailureEvents;
import io.weft.node.metrics.RaftMetrics;
import io.weft.node.resource.registry.RegistryWatch;
import io.weft.node.services.BackendProbe;
import io.weft.overlay.agent.control.HostEffects;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.control.RegistryTail;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.consensus.EngineTask;
import io.weft.overlay.consensus.EpochEngine;
import io.weft.overlay.dns.HostProbe;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.service.ProbeOrder;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.tls.SecureStream;
import io.weft.vxlan.desired.DesiredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the core's effects on the network, the Raft engine, the kernel and the disk. */
final class AgentEffects implements HostEffects {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private final NettyTransport transport;
  private final EpochEngine engine;
  private final RaftMetrics raft;
  private final DataPlaneWorker dataPlane;
  private final HostFiles files;
  private final RegistryWriter registry;
  private final EventLog events;
  private final RegistryWatch watch;
  private final AuditTrail audit;
  private final Consumer<HostInput> inputs;
  private final Consumer<AgentProcess.End> finish;
  private final Consumer<NodeId> shutOut;

  /** The certificates that the transport was last given. */
  private List<Object> inUse = List.of();

  AgentEffects(
      NettyTransport transport,
      EpochEngine engine,
      RaftMetrics raft,
      DataPlaneWorker dataPlane,
      HostFiles files,
      RegistryWriter registry,
      EventLog events,
      RegistryWatch watch,
      AuditTrail audit,
      Consumer<HostInput> inputs,
      Consumer<AgentProcess.End> finish,
      Consumer<NodeId> shutOut) {
    this.transport = transport;
    this.engine = engine;
    this.raft = raft;
    this.dataPlane = dataPlane;
    this.files = files;
    this.registry = registry;
    this.events = events;
    this.watch = watch;
    this.audit = audit;
    this.inputs = inputs;
    this.finish = finish;
    this.shutOut = shutOut;
  }

  @Override
  public void sendDatagram(PeerAddress to, byte[] bytes) {
    transport.sendDatagram(to, bytes);
  }

  @Override
  public void sendPathProbe(PeerAddress to, byte[] bytes) {
    dataPlane.sendPathProbe(to, bytes);
  }

  @Override
  public void dial(long linkId, PeerAddress to, @Nullable NodeId expected) {
    transport.dial(linkId, to, expected);
  }

  @Override
  public void checkPort(NodeId peer, PeerAddress address) {
    transport.checkPort(
        address,
        () -> inputs.accept(new HostInput.PortOpen(peer)),
        () -> inputs.accept(new HostInput.PortSilent(peer)));
  }

  @Override
  public SecureStream newStream(boolean client) {
    return transport.newStream(client);
  }

  @Override
  public void closeLink(long linkId) {
    transport.close(linkId);
  }

  @Override
  public void sendLink(long linkId, Channel channel, byte[] bytes) {
    transport.send(linkId, channel, bytes);
  }

  @Override
  public void engineTask(EngineTask task) {
    engine.run(task, cause -> inputs.accept(new HostInput.EngineTaskEnded(task, cause)));
  }

  @Override
  public void engineReceive(NodeId from, byte[] message) {
    engine.receive(from, message);
  }

  @Override
  public void engineReceiveFromOutside(NodeId from, byte[] message) {
    engine.receiveFromOutside(from, message);
  }

  @Override
  public void engineSuspect(NodeId voter) {
    engine.peerSuspected(voter);
  }

  @Override
  public void enginePeer(NodeId peer, boolean up) {
    if (up) {
      engine.peerUp(peer);
    } else {
      engine.peerDown(peer);
    }
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // its end comes back as an input
  public void engineSubmit(long requestId, byte[] command) {
    long start = System.nanoTime();
    engine
        .submit(command)
        .thenApply(result -> {
          raft.committed(System.nanoTime() - start);
          return result;
        })
        .whenComplete((result, error) ->
            inputs.accept(
                error == null
                    ? new HostInput.Submitted(requestId, result)
                    : new HostInput.SubmitFailed(requestId, EpochEngine.cause(error))));
  }

  @Override
  public void plan(long version, DesiredState desired) {
    dataPlane.plan(version, desired);
  }

  @Override
  public void probeHost(HostProbe probe) {
    HostProber.start(probe, inputs);
  }

  @Override
  public void probeBackend(ProbeOrder order) {
    BackendProbe.start(order, inputs);
  }

  @Override
  public void wire(WireOrder order) {
    dataPlane.wire(order);
  }

  @Override
  public void unwire(String endpointId) {
    dataPlane.unwire(endpointId);
  }

  @Override
  public void forgetNeighbour(InetAddress ip, List<String> namespaces) {
    dataPlane.forgetNeighbour(ip, namespaces);
  }

  @Override
  public void saveLocal(LocalState state) {
    registry.await();
    try {
      files.pending().flush();
      files.saveLocal(state);
    } catch (IOException e) {
      throw new UncheckedIOException(files.pending().describe(e), e);
    }
  }

  @Override
  public void saveRegistry(long index, byte[] state) {
    registry.put(index, state);
  }

  @Override
  public void saveRegistryTail(RegistryTail tail) {
    registry.put(tail);
  }

  @Override
  public void registryUpdated(RegistryUpdate update) {
    watch.add(update);
  }

  @Override
  public boolean saveGossipKeys(GossipKeys keys) {
    try {
      files.saveGossipKeys(keys);
      return true;
    } catch (IOException e) {
      LOG.warn("event=gossip-keys-not-saved cause=\"{}\"", e.getMessage());
      return false;
    }
  }

  @Override
  public boolean saveIdentity(NodeIdentity identity) {
    registry.await();
    if (identity.otherCa() == null) {
      use(identity); // to believe less need not wait for the disk
    }
    try {
      files.pending().flush();
      identity.save(files.identity());
      use(identity);
      return true;
    } catch (IOException e) {
      LOG.warn("event=identity-not-saved cause=\"{}\"", e.getMessage());
      return false;
    }
  }

  /**
   * Passes changed certificates to the transport. It does so only once, even if saving them is
   * retried, because each switch fails the handshakes in progress.
   */
  private void use(NodeIdentity identity) {
    List<Object> shown = List.of(identity.certificate(), Optional.ofNullable(identity.otherCa()));
    if (!shown.equals(inUse)) {
      inUse = shown;
      transport.use(identity);
    }
  }

  @Override
  public boolean savePeers(List<KnownPeer> peers) {
    try {
      files.savePeers(peers);
      return true;
    } catch (IOException e) {
      LOG.warn("event=peers-not-saved cause=\"{}\"", e.getMessage());
      return false;
    }
  }

  @Override
  public boolean saveDetours(List<NodeId> peers) {
    try {
      PeerIdFile.detoured(files.directory()).save(peers);
      return true;
    } catch (IOException e) {
      LOG.warn("event=detours-not-saved cause=\"{}\"", e.getMessage());
      return false;
    }
  }

  @Override
  public boolean saveAliased(List<NodeId> peers) {
    try {
      PeerIdFile.aliased(files.directory()).save(peers);
      return true;
    } catch (IOException e) {
      LOG.warn("event=aliases-not-saved cause=\"{}\"", e.getMessage());
      return false;
    }
  }

  @Override
  public void shutOut(NodeId peer) {
    registry.await();
    shutOut.accept(peer);
  }

  @Override
  public void emit(HostEvent event) {
    // What users fire is theirs, any text and as much as they like: it is no matter for the log.
    if (event.userEvent() == null) {
      String line =
          "event="
              + event.type()
              + " subject="
              + Json.line(event.subject())
              + " cause="
              + Json.line(event.cause());
      if (FailureEvents.includes(event.type())) {
        LOG.warn(line);
      } else {
        LOG.info(line);
      }
    }
    if (event.type().equals("leader-changed")) {
      raft.leaderChanged();
    }
    events.add(event);
    audit.record(event);
  }

  @Override
  public void left() {
    registry.await();
    finish.accept(AgentProcess.End.LEFT);
  }

  @Override
  public void saveInstance(Instance instance) {
    registry.await();
    files.pending().attempt("instance", () -> new InstanceFile(files.directory()).save(instance));
    if (instance.halted()) {
      finish.accept(
          instance.state() == Instance.State.SUPERSEDED
              ? AgentProcess.End.SUPERSEDED
              : AgentProcess.End.ROLLED_BACK);
    }
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }
}
