package io.weft.node.control;

import io.weft.collect.Cancellation;
import io.weft.gossip.Member;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.LoadController;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.KeyQueries;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeIdentity;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Thread-safe access to the core, which runs on the control thread. */
public final class CoreClient {
  private static final long READ_SECONDS = 10;

  /**
   * The largest factor by which a timeout grows. With more, the API client would give up before it
   * learns the cause.
   */
  private static final int MAX_STRETCH = 4;

  /** The timeout of a quorum confirmation, long enough for an election to finish. */
  private static final long CONFIRM_SECONDS = 3;

  private final ControlLoop loop;

  public CoreClient(ControlLoop loop) {
    this.loop = loop;
  }

  /** Lengthens a timeout while this host is short of CPU time, up to what the client waits for. */
  public long stretched(long timeout, int maxFactor) {
    return timeout * Math.min(loop.stretch(), maxFactor);
  }

  /**
   * Reads several views in one turn of the control thread. Prefer a single view, below. Steps may
   * run between two calls, so reads that must be consistent belong in one.
   *
   * @throws ApiException when the core does not respond, or the request was cancelled
   */
  public <T> T read(Function<HostQueries, T> query) {
    Runnable check = Cancellation.current();
    Function<HostQueries, T> unlessCancelled =
        core -> {
          check.run();
          return query.apply(core);
        };
    try {
      return loop.read(unlessCancelled).get(stretched(READ_SECONDS, MAX_STRETCH), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "the agent is stopping", e);
    } catch (ExecutionException | TimeoutException e) {
      if (e.getCause() instanceof ApiException refused) {
        throw refused;
      }
      throw new ApiException(ErrorKind.REFUSED, noResponse(loop.stretch()), e);
    }
  }

  /** Names the warning's code, because an agent this short of CPU time cannot report its status. */
  static String noResponse(int stretch) {
    if (stretch >= LoadController.STARVED_STRETCH) {
      return "the agent is short of CPU time (%s) and did not respond; %s"
          .formatted(LoadController.STARVED, LoadController.REMEDY);
    }
    return stretch > 1
        ? "the agent is overloaded and did not respond; reduce this host's load, raise its CPU limit, or check for a slow disk"
        : "the agent did not respond; see its log";
  }

  public <T> T registry(Function<RegistryView, T> query) {
    return read(core -> query.apply(core.registry()));
  }

  public <T> T cluster(Function<ClusterQueries, T> query) {
    return read(query::apply);
  }

  public <T> T replica(Function<ReplicaQueries, T> query) {
    return read(query::apply);
  }

  public <T> T peers(Function<PeerQueries, T> query) {
    return read(query::apply);
  }

  public <T> T keys(Function<KeyQueries, T> query) {
    return read(query::apply);
  }

  public <T> T endpoints(Function<EndpointQueries, T> query) {
    return read(query::apply);
  }

  public <T> T policies(Function<PolicyQueries, T> query) {
    return read(query::apply);
  }

  public <T> T services(Function<ServiceQueries, T> query) {
    return read(query::apply);
  }

  public Member self() {
    return read(ClusterQueries::self);
  }

  public List<Member> members() {
    return read(ClusterQueries::members);
  }

  public NodeIdentity identity() {
    return read(ClusterQueries::identity);
  }

  /** Queues an input that has no response. */
  public void put(HostInput input) {
    loop.put(input);
  }

  /** Queues an input, and returns its future response. */
  public <T> CompletableFuture<T> ask(Function<Reply<T>, HostInput> input) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    loop.put(input.apply(completing(answer)));
    return answer;
  }

  /** Confirms the replica with a quorum before a read, unless a local read is requested. */
  public FreshnessView freshness(boolean local) {
    return local ? replica(CoreClient::freshnessOf) : confirm();
  }

  public static FreshnessView freshnessOf(ReplicaQueries core) {
    OptionalLong age = core.registryAgeMillis();
    return age.isEmpty()
        ? FreshnessView.CURRENT
        : new FreshnessView(true, TimeUnit.MILLISECONDS.toSeconds(age.getAsLong()));
  }

  /** Decodes a copy of the replica, for work that is too long for the control thread. */
  public static RegistryState decode(HostOptions.SavedRegistry copy) {
    try {
      return RegistryState.restore(copy.state().toByteArray());
    } catch (MalformedRegistryException e) {
      throw new IllegalStateException("the replica cannot read its own snapshot", e);
    }
  }

  /** Formats a time of the core's monotonic clock as RFC 3339. */
  public static String timestamp(long nanos) {
    return Instant.now().plusNanos(nanos - System.nanoTime()).toString();
  }

  /** A read barrier: unless the result is stale, later reads see every acknowledged write. */
  public FreshnessView confirm() {
    boolean confirmed =
        this.<Long>ask(HostInput.Confirm::new)
            .handle((index, refusal) -> refusal == null)
            .completeOnTimeout(false, stretched(CONFIRM_SECONDS, 2), TimeUnit.SECONDS)
            .join();
    return confirmed
        ? FreshnessView.CURRENT
        : new FreshnessView(
            true, Math.max(CONFIRM_SECONDS, replica(CoreClient::freshnessOf).ageSeconds()));
  }

  /**
   * Updates the replica if it lacks this network, which may just have been created on another host.
   */
  public void catchUp(String network) {
    if (registry(registry -> registry.network(network).isEmpty())) {
      var _ = confirm();
    }
  }

  /** The network of this name; throws {@link ApiException} if the cluster has none. */
  public Network network(String name) {
    return registry(registry -> registry.network(name))
        .or(() -> {
          var _ = confirm();
          return registry(registry -> registry.network(name));
        })
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                Network.notFound(
                    name, registry(RegistryView::networks).stream().map(Network::name))));
  }

  /** As {@link #ask}, but waits, and throws a refusal as an {@link ApiException}. */
  public <T> T await(Function<Reply<T>, HostInput> input) {
    try {
      return ask(input).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ApiException refused ? refused : e;
    }
  }

  /** Submits a command to the registry. */
  public CompletableFuture<CommandResult.Answer> submit(RegistryCommand command) {
    return ask(answer -> new HostInput.Submit(command, answer));
  }

  /** A reply that completes the future with the result, or with the refusal as an API error. */
  private static <T> Reply<T> completing(CompletableFuture<T> future) {
    return new Reply<>() {
      @Override
      public void done(T answer) {
        future.completeAsync(() -> answer);
      }

      @Override
      public void refused(Refusal refusal) {
        ErrorKind kind =
            switch (refusal.kind()) {
              case NOT_FOUND -> ErrorKind.NOT_FOUND_OR_FALSE;
              case INVALID -> ErrorKind.USAGE;
              case FORBIDDEN -> ErrorKind.NOT_PERMITTED;
              case REFUSED, NO_QUORUM, FAILED -> ErrorKind.REFUSED;
            };
        future.completeExceptionally(new ApiException(kind, refusal.message()));
      }
    };
  }
}
