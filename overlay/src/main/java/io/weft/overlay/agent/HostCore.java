package io.weft.overlay.agent;

import io.weft.gossip.budget.WorkBudget;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipCounts;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.GossipCodec;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostEffects;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.LoadController;
import io.weft.overlay.agent.control.Scheduler;
import io.weft.overlay.agent.membership.GossipController;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.QuerySource;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.tunnel.KeyExchange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One host's control plane: runs the {@link Controllers}, and exposes their state between steps.
 *
 * <p>Everything enters through {@link #step} and leaves through {@link HostEffects}. There is no
 * clock, socket or thread here.
 */
public final class HostCore implements HostQueries {
  private final HostContext context;
  private final ClusterContext cluster;
  private final QuerySource source;
  private final Map<Class<?>, Controller> byType = new LinkedHashMap<>();
  private final Scheduler scheduler;

  /**
   * Creates a host's core, whose first input must be {@link HostInput.Start}.
   *
   * @param exchange the key exchange for tunnels
   * @param signer signs this host's records with its identity key
   * @param random for jitter, random choices and values that must not repeat, so reseeded at each
   *     start; not for secrets
   * @throws MalformedRegistryException if the saved registry replica cannot be decoded
   */
  public HostCore(
      HostOptions options, KeyExchange exchange, RecordSigner signer, RandomGenerator random)
      throws MalformedRegistryException {
    this(options, exchange, signer, random, new GossipCodec(), _ -> List.of());
  }

  /** Creates a core for a simulation, with a codec shared between hosts and extra controllers. */
  public HostCore(
      HostOptions options,
      KeyExchange exchange,
      RecordSigner signer,
      RandomGenerator random,
      GossipCodec codec,
      Function<ClusterContext, List<Controller>> extra)
      throws MalformedRegistryException {
    var identity = options.identity();
    // INV-SEC-2: two starts from copies of one disk may have the same generation, never one key.
    long sealGeneration = (options.generation() + random.nextLong()) & Long.MAX_VALUE;
    GossipKeyring keyring =
        new GossipKeyring(identity.cluster(), identity.id(), sealGeneration, options.gossipKeys());
    GossipCore gossip =
        new GossipCore(
            options.gossip(),
            identity.id(),
            identity.name(),
            options.address(),
            options.labels(),
            options.generation(),
            signer,
            random,
            codec);
    context = new HostContext(options, random, gossip.budget());
    cluster = ClusterContext.of(context, gossip);
    List<Controller> controllers =
        new ArrayList<>(Controllers.of(cluster, gossip, keyring, exchange, signer));
    controllers.addAll(extra.apply(cluster));
    controllers.forEach(controller -> byType.putIfAbsent(controller.getClass(), controller));
    source = new QuerySource(cluster, gossip, controllers, byType);
    scheduler = new Scheduler(context, controllers);
    context.bus.on(HostInput.Start.class, _ -> controllers.forEach(Controller::start));
    context.bus.on(HostInput.Timer.class, _ -> {});
    controllers.forEach(controller -> controller.subscribe(context.bus));
  }

  /** Delivers one input, then runs the controllers that are due or dirty. */
  public void step(long nowNanos, HostInput input, HostEffects out) {
    step(nowNanos, List.of(input), out);
  }

  /** Delivers a batch of inputs in order, then runs the controllers that are due or dirty. */
  public void step(long nowNanos, List<HostInput> inputs, HostEffects out) {
    context.enter(nowNanos, out);
    (context.budget.isLate() ? LoadController.urgentFirst(inputs) : inputs)
        .forEach(context.bus::deliver);
    scheduler.run();
  }

  /** See {@link Scheduler#checkWakeups}. */
  public void checkWakeups() {
    scheduler.checkWakeups();
  }

  /** See {@link PlanController#checkPlans}. */
  public void checkPlans(int interval) {
    ((PlanController) Objects.requireNonNull(byType.get(PlanController.class)))
        .checkPlans(interval);
  }

  /** When the next {@link HostInput.Timer} is due. */
  public long nextDeadlineNanos() {
    return scheduler.nextDeadlineNanos();
  }

  @Override
  public QuerySource source() {
    return source;
  }

  /** One feature's controller, for tests and checkers. Changes must go through {@link #step}. */
  public <T extends Controller> T controller(Class<T> type) {
    Controller controller = byType.get(type);
    if (controller == null) {
      throw new IllegalArgumentException(type.getName() + " is not in the list of controllers");
    }
    return type.cast(controller);
  }

  WorkBudget budget() {
    return context.budget;
  }

  /** The address that stands for a peer in forwarding entries: its own, or a local alias. */
  public @Nullable InetAddress tunnelHandle(NodeId peer) {
    return cluster.directory().tunnelHandle(peer);
  }

  /** Counters of rare gossip events. */
  public GossipCounts gossipCounts() {
    return controller(GossipController.class).counts();
  }
}
