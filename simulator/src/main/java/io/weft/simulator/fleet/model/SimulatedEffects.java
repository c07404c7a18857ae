package io.weft.simulator.fleet.model;

import com.google.common.base.Suppliers;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostEffects;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.control.RegistryTail;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.consensus.EngineTask;
import io.weft.overlay.consensus.EpochEngine;
import io.weft.overlay.dns.HostProbe;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.service.ProbeOrder;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.testing.ModelStream;
import io.weft.security.tls.SecureStream;
import io.weft.simulator.network.Fabric;
import io.weft.vxlan.desired.DesiredState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one process's effects in the model. Also injects mid-step crashes, which drop the step's
 * remaining effects.
 */
final class SimulatedEffects implements HostEffects {
  /** Aborts a step. */
  static final class Crashed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Crashed() {
      super("crashed", null, false, false);
    }
  }

  private final Machine host;
  private final long life;
  private final EpochEngine engine;
  private final DataPlaneModel dataPlane;

  /** The pending replica write. */
  private @Nullable Supplier<HostOptions.SavedRegistry> unwritten;

  private boolean failureReported;

  SimulatedEffects(Machine host, long life, EpochEngine engine, DataPlaneModel dataPlane) {
    this.dataPlane = dataPlane;
    this.host = host;
    this.life = life;
    this.engine = engine;
  }

  private Fabric fabric() {
    return host.environment().fabric();
  }

  /** Runs an effect once the step's earlier disk writes have completed. */
  private void then(Runnable effect) {
    host.strike();
    long wait = host.disk().waitedNanos();
    if (wait == 0) {
      effect.run();
    } else {
      host.turns().effect(life, host.world().nowNanos() + wait, effect);
    }
  }

  @Override
  public void sendDatagram(PeerAddress to, byte[] bytes) {
    host.cpu().charge(CpuCost.DATAGRAM);
    then(() -> fabric().datagram(host.number(), host.address().port(), to, bytes));
  }

  @Override
  public void sendPathProbe(PeerAddress to, byte[] bytes) {
    host.cpu().charge(CpuCost.PATH_PROBE);
    then(() -> fabric().datagram(host.number(), host.config().esp().port(), to, bytes));
  }

  @Override
  public void dial(long linkId, PeerAddress to, @Nullable NodeId expected) {
    host.environment().monitor().dialled(host.number(), linkId, to, expected);
    then(() -> fabric().links().dial(host.number(), linkId, to, expected));
  }

  @Override
  public void checkPort(NodeId peer, PeerAddress address) {
    host.cpu().charge(CpuCost.MESSAGE);
    Runnable open = () -> host.put(life, new HostInput.PortOpen(peer));
    Runnable silent = () -> host.put(life, new HostInput.PortSilent(peer));
    then(() -> fabric().links().checkPort(host.number(), address, open, silent));
  }

  @Override
  public SecureStream newStream(boolean client) {
    host.cpu().charge(CpuCost.HANDSHAKE);
    return new ModelStream(Objects.requireNonNull(host.disk().identity).identity(), client);
  }

  @Override
  public void closeLink(long linkId) {
    then(() -> fabric().links().close(host.number(), linkId));
  }

  @Override
  public void sendLink(long linkId, Channel channel, byte[] message) {
    host.cpu().chargeMessage(channel, message);
    byte[] bytes =
        channel == Channel.REGISTRY && host.spec().isRogue()
            ? RogueWorker.falsifyHello(message)
            : message;
    int weight = MessageWeights.weight(channel, bytes);
    then(() -> fabric().links().send(host.number(), linkId, channel, bytes, weight));
  }

  @Override
  public void engineTask(EngineTask task) {
    then(() ->
        engine.run(task, cause -> host.put(life, new HostInput.EngineTaskEnded(task, cause))));
  }

  @Override
  public void engineReceive(NodeId from, byte[] message) {
    then(() -> engine.receive(from, message));
  }

  @Override
  public void engineReceiveFromOutside(NodeId from, byte[] message) {
    then(() -> engine.receiveFromOutside(from, message));
  }

  @Override
  public void engineSuspect(NodeId voter) {
    then(() -> engine.peerSuspected(voter));
  }

  @Override
  public void enginePeer(NodeId peer, boolean up) {
    then(() -> {
      if (up) {
        engine.peerUp(peer);
      } else {
        engine.peerDown(peer);
      }
    });
  }

  @Override
  public void engineSubmit(long requestId, byte[] command) {
    then(() -> submit(requestId, command));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // completion arrives as an input
  private void submit(long requestId, byte[] command) {
    engine
        .submit(command)
        .whenComplete((result, error) ->
            host.put(
                life,
                error == null
                    ? new HostInput.Submitted(requestId, result)
                    : new HostInput.SubmitFailed(requestId, EpochEngine.cause(error))));
  }

  @Override
  public void plan(long version, DesiredState desired) {
    then(() -> dataPlane.plan(version, desired));
  }

  @Override
  public void wire(WireOrder order) {
    then(() -> dataPlane.wire(order));
  }

  @Override
  public void probeBackend(ProbeOrder order) {
    then(() ->
        host.ask(
            new ServiceInput.Probed(
                order, probes().serves(order.endpointId()) ? null : "connection refused")));
  }

  @Override
  public void probeHost(HostProbe probe) {
    then(() -> {
      if (probes().responds(host.number(), probe)) {
        host.ask(new NameController.Responded(probe));
      }
    });
  }

  private Probes probes() {
    return host.environment().monitor().probes();
  }

  @Override
  public void unwire(String endpointId) {
    then(() -> dataPlane.unwire(endpointId));
  }

  @Override
  public void saveLocal(LocalState state) {
    host.strike();
    writeRegistry();
    if (!host.disk().written()) {
      throw new UncheckedIOException(HostDisk.FULL, new IOException(HostDisk.FULL));
    }
    host.disk().saveGeneration();
    host.disk().local = state;
    host.environment().monitor().endpointsChanged();
  }

  /** Asynchronous, as in the agent, so a crash may lose the write. */
  @Override
  public void saveRegistry(long index, byte[] state) {
    var saved = new HostOptions.SavedRegistry(index, Blob.of(state));
    queueRegistry(() -> saved);
  }

  @Override
  public void saveRegistryTail(RegistryTail tail) {
    queueRegistry(Suppliers.memoize(tail::replay));
  }

  private void queueRegistry(Supplier<HostOptions.SavedRegistry> replica) {
    host.strike();
    boolean underWay = unwritten != null;
    unwritten = replica;
    if (!underWay) {
      host.turns()
          .ofEngine(life, host.world().nowNanos() + host.disk().saveNanos(), this::writeRegistry);
    }
  }

  private void writeRegistry() {
    var copy = unwritten;
    if (copy == null) {
      return;
    }
    if (host.disk().hasSpace()) {
      unwritten = null;
      host.disk().registry = copy;
    } else if (!failureReported) {
      host.put(life, new Storage.WriteFailed(HostDisk.FULL));
    }
    failureReported = unwritten != null;
  }

  @Override
  public boolean saveGossipKeys(GossipKeys keys) {
    host.strike();
    boolean written = host.disk().written();
    if (written) {
      host.disk().gossipKeys = keys;
    }
    return written;
  }

  @Override
  public boolean saveIdentity(NodeIdentity identity) {
    host.strike();
    writeRegistry();
    boolean written = host.disk().written();
    if (written) {
      host.disk().identity =
          new Identities.Made(identity, Objects.requireNonNull(host.disk().identity).request());
    }
    return written;
  }

  @Override
  public void saveInstance(Instance instance) {
    writeRegistry();
    host.disk().instance = instance;
  }

  @Override
  public long wallMillis() {
    return host.wallMillis();
  }

  @Override
  public ClusterCa nextCa(ClusterCa current, Instant now) {
    return Identities.successor(current, now);
  }

  @Override
  public boolean savePeers(List<KnownPeer> peers) {
    host.strike();
    boolean written = host.disk().written();
    if (written) {
      host.disk().peers = List.copyOf(peers);
    }
    return written;
  }

  @Override
  public boolean saveDetours(List<NodeId> peers) {
    host.strike();
    boolean written = host.disk().written();
    if (written) {
      host.disk().detours = List.copyOf(peers);
    }
    return written;
  }

  @Override
  public boolean saveAliased(List<NodeId> peers) {
    host.strike();
    boolean written = host.disk().written();
    if (written) {
      host.disk().aliased = List.copyOf(peers);
    }
    return written;
  }

  @Override
  public void emit(HostEvent event) {
    host.environment().monitor().emitted(host.number(), event);
  }

  @Override
  public void left() {
    writeRegistry();
    host.leftCluster();
  }
}
