package io.weft.overlay.agent.hosts;

import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Proposes role changes. A voter's demotion waits until the registry has a quorum without it. */
public final class RoleController implements Controller {
  private static final long CHECK_MILLIS = 500;
  private static final long TIMEOUT_MILLIS = 30_000;

  private record Pending(HostInput.SetGrant request, long deadlineNanos) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final Deque<Pending> queue = new ArrayDeque<>();
  private long checkNanos;

  /**
   * Whether a proposal is in flight. Only one may be, because two demotions that are each safe may
   * be unsafe together.
   */
  private boolean proposing;

  public RoleController(ClusterContext cluster) {
    this.cluster = cluster;
    this.context = cluster.context();
  }

  void setGrant(HostInput.SetGrant request) {
    queue.add(new Pending(request, context.inMillis(TIMEOUT_MILLIS)));
    checkNanos = context.now();
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() > context.now()) {
      return;
    }
    checkNanos = context.inMillis(CHECK_MILLIS);
    if (proposing) {
      return;
    }
    HostInput.SetGrant request = queue.element().request();
    RegistryView view = cluster.replica().view();
    if (!request.grant().isWorker()
        || willBeRefused(view, request.host())
        || isDispensable(view, request.host())) {
      queue.remove();
      propose(new HostCommands.SetGrant(request.host(), request.grant()), request.reply());
    } else if (queue.element().deadlineNanos() <= context.now()) {
      queue.remove();
      request
          .reply()
          .refused(
              new Refusal(
                  Refusal.Kind.REFUSED,
                  "the registry would have no quorum without that host's vote; start the other admins first"));
    } else if (view.wantedVoters().equals(List.of(request.host()))) {
      view.standby()
          .filter(this::isAlive)
          .filter(standby -> standby.equals(context.self) || cluster.voters().leads())
          .ifPresent(standby ->
              propose(
                  new VoterCommands.SetWantedVoters(List.of(standby)), new Ignored<>(() -> {})));
    }
  }

  /**
   * Whether the registry will refuse the demotion. Waiting would then not help, and the refusal
   * names the cause.
   */
  private boolean willBeRefused(RegistryView view, NodeId host) {
    return !view.isAdmin(context.self)
        || view.voterPolicy().pinned().contains(host)
        || view.hosts().stream().map(Host::id).filter(view::isAdmin).allMatch(host::equals);
  }

  private boolean isDispensable(RegistryView view, NodeId host) {
    Set<NodeId> all = new TreeSet<>(view.wantedVoters());
    cluster.voters().roles().keySet().stream()
        .filter(id -> cluster.voters().engineServes() || isAlive(id))
        .forEach(all::add);
    long remaining =
        view.wantedVoters().stream()
            .filter(id ->
                !id.equals(host)
                    && isAlive(id)
                    && cluster.voters().votes(id)
                    && view.wrappedCaKey(id).isPresent())
            .count();
    return !all.contains(host) || remaining * 2 > all.size();
  }

  private boolean isAlive(NodeId id) {
    return id.equals(context.self)
        || cluster.directory().member(id).filter(m -> m.state() == MemberState.ALIVE).isPresent();
  }

  private void propose(RegistryCommand command, Reply<CommandResult.Answer> reply) {
    proposing = true;
    cluster
        .proposer()
        .submit(
            command,
            Reply.of(
                answer -> {
                  proposing = false;
                  reply.done(answer);
                },
                refusal -> {
                  proposing = false;
                  reply.refused(refusal);
                }));
  }

  @Override
  public long nextDeadlineNanos() {
    return queue.isEmpty() ? Long.MAX_VALUE : checkNanos;
  }
}
