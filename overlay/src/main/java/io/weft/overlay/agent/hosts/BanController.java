package io.weft.overlay.agent.hosts;

import io.weft.gossip.Member;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.state.Requester;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.TreeMap;

/**
 * On the leader, revokes each host that has left once it has handed over what it had (INV-SEC-8).
 */
public final class BanController implements Controller {
  private static final long CHECK_MILLIS = 500;

  /** How long a live host that has released its blocks has to announce its departure. */
  private static final long GRACE_MILLIS = LeaveController.UNCONFIRMED_MILLIS * 3 / 2;

  private final ClusterContext cluster;
  private final HostContext context;

  /** The end of each departing host's grace period. */
  private final TreeMap<NodeId, Long> departing = new TreeMap<>();

  private int featureLevel;
  private long checkNanos;
  private boolean proposing;

  public BanController(ClusterContext cluster) {
    this.cluster = cluster;
    this.context = cluster.context();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (signal.update().hasDepartures()
              || featureLevel != cluster.replica().view().featureLevel()) {
            findDeparting();
          }
        });
  }

  @Override
  public void start() {
    findDeparting();
  }

  private void findDeparting() {
    RegistryView view = cluster.replica().view();
    featureLevel = view.featureLevel();
    List<NodeId> found = view.awaitingBan().stream().map(Host::id).toList();
    departing.keySet().retainAll(found);
    found.forEach(id -> departing.putIfAbsent(id, context.inMillis(GRACE_MILLIS)));
    checkNanos = context.inMillis(CHECK_MILLIS);
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() > context.now()) {
      return;
    }
    checkNanos = context.inMillis(CHECK_MILLIS);
    if (!proposing && cluster.voters().leads()) {
      departing.entrySet().stream()
          .filter(host -> hasFinished(host.getKey(), host.getValue()))
          .findFirst()
          .ifPresent(host -> {
            proposing = true;
            cluster
                .proposer()
                .submit(
                    new HostCommands.BanHost(host.getKey()),
                    Reply.of(
                        _ -> {
                          proposing = false;
                          checkNanos = context.now(); // an upgrade may find a thousand
                        },
                        _ -> proposing = false));
          });
    }
  }

  private boolean hasFinished(NodeId id, long graceEndNanos) {
    RegistryView view = cluster.replica().view();
    return !view.wantedVoters().contains(id)
        && !cluster.voters().status().voterIds().contains(id)
        && !new Requester(view, id).leftWithLastCaKey()
        && (graceEndNanos <= context.now()
            || cluster.directory().member(id).filter(Member::present).isEmpty());
  }

  @Override
  public long nextDeadlineNanos() {
    return departing.isEmpty() ? Long.MAX_VALUE : checkNanos;
  }
}
