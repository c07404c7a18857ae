package io.weft.runtimes.docker.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.EndpointHost;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.attach.RouteLimit;
import io.weft.vxlan.desired.LocalPort;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The real registry and allocator of one host, without Raft or a kernel. */
public final class LocalControlPlane implements ControlPlane, EndpointHost {
  public final List<String> events = new ArrayList<>();
  public boolean quorum = true;
  public NodeId self = NodeId.ofBytes(new byte[NodeId.BYTES]);

  /** Another host's command, which commits just before this host's next one. */
  public @Nullable RegistryCommand rival;

  private final RegistryState registry = new RegistryState();
  private final EndpointController endpoints = new EndpointController(this, LocalState.NONE);
  private final List<String> unwiring = new ArrayList<>();
  private long index;

  public LocalControlPlane() {
    Blob blob = Blob.of(new byte[1]);
    commit(new ClusterCommands.CreateGenesis("c", blob, self(), "one", blob, 1_000));
    commit(RaiseFeatureLevel.to(FeatureLevel.SUPPORTED, registry));
  }

  public void commit(RegistryCommand command) {
    assertThat(apply(command)).isInstanceOf(CommandResult.Done.class);
  }

  private CommandResult apply(RegistryCommand command) {
    byte[] key = ByteBuffer.allocate(RegistryLimits.IDEMPOTENCY_KEY_BYTES).putLong(++index).array();
    try {
      return ResultCodec.decode(registry.apply(index, index, RegistryCodec.encode(key, command)));
    } catch (MalformedRegistryException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void confirmReleases() {}

  @Override
  public void submit(RegistryCommand command, Reply<CommandResult.Answer> reply) {
    if (!quorum) {
      reply.refused(new Refusal(Refusal.Kind.NO_QUORUM, "no quorum"));
      return;
    }
    if (rival != null) {
      commit(rival);
      rival = null;
    }
    switch (apply(command)) {
      case CommandResult.Done done -> reply.done(done.answer());
      case CommandResult.Refused refused ->
          reply.refused(new Refusal(Refusal.Kind.REFUSED, refused.message()));
    }
  }

  @Override
  public synchronized <T> CompletableFuture<T> ask(Function<Reply<T>, HostInput> request) {
    CompletableFuture<T> response = new CompletableFuture<>();
    HostInput input =
        request.apply(
            Reply.of(
                response::complete,
                refusal ->
                    response.completeExceptionally(
                        new ApiException(ErrorKind.REFUSED, refusal.message()))));
    if (input instanceof HostInput.Submit submit) {
      submit(submit.command(), submit.reply());
    } else if (input instanceof HostInput.EndpointStep(EndpointRequest step)) {
      endpoints.handle(step);
      if (step instanceof EndpointRequest.Claim
          || step instanceof EndpointRequest.ContainerRemoved) {
        return response; // these have no reply
      }
    }
    while (!unwiring.isEmpty()) {
      endpoints.unwired(unwiring.removeFirst(), null);
    }
    assertThat(response).isDone();
    return response;
  }

  @Override
  public <T> T read(Function<HostQueries, T> question) {
    throw new UnsupportedOperationException("there is no HostCore");
  }

  @Override
  public synchronized <T> T endpoints(Function<LifecycleView, T> question) {
    return question.apply(endpoints);
  }

  @Override
  public <T> T registry(Function<RegistryView, T> question) {
    return question.apply(registry);
  }

  @Override
  public RegistryView registry() {
    return registry;
  }

  @Override
  public NodeId self() {
    return self;
  }

  @Override
  public List<IpAddress> hostAddresses() {
    return List.of(IpAddress.parse("192.0.2.1"));
  }

  @Override
  public boolean confirm() {
    return quorum;
  }

  @Override
  public boolean hasQuorum() {
    return quorum;
  }

  @Override
  public void removeNetwork(String name) {
    commit(new NetworkCommands.RemoveNetwork(name));
  }

  @Override
  public void limitRoute(RouteLimit limit) {
    throw new AssertionError("there is no kernel");
  }

  @Override
  public void limitNewLinks() {
    throw new AssertionError("there is no kernel");
  }

  @Override
  public void shutPort(LocalPort port) {
    throw new UnsupportedOperationException("there is no kernel");
  }

  @Override
  public void event(String type, String subject, String cause) {
    events.add(type + " " + subject + ": " + cause);
  }

  @Override
  public void lease(Network network, RegistryCommand command, Reply<CommandResult.Answer> reply) {
    submit(command, reply);
  }

  @Override
  public void whenMayAllocate(Runnable proceed, Consumer<Refusal> refuse) {
    proceed.run();
  }

  @Override
  public long now() {
    return 0;
  }

  @Override
  public long inMillis(long millis) {
    return millis * 1_000_000;
  }

  @Override
  public int mtu(Network network) {
    return network.mtu();
  }

  @Override
  public List<IpAddress> remoteAddresses(Network network) {
    return List.of();
  }

  @Override
  public @Nullable Refusal unsaved() {
    return null;
  }

  @Override
  public void unwire(String endpointId) {
    unwiring.add(endpointId);
  }

  @Override
  public void wire(WireOrder order) {}

  @Override
  public void save(LocalState state) {}

  @Override
  public void saveFewer(LocalState state) {}

  @Override
  public void publish(EndpointRecord record) {}

  @Override
  public void withdraw(EndpointRecord record) {}
}
