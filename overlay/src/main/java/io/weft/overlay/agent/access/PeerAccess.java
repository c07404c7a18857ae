package io.weft.overlay.agent.access;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Role;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Knows the peers' roles, applies {@link PeerRule}s and audits refusals (INV-SEC-6).
 *
 * <p>The registry cannot be the only source of roles, since a new or stale host must first decide
 * whose registry to accept. A worker's certificate therefore states its role too, and the newer of
 * the two counts.
 */
public final class PeerAccess implements Controller {
  private static final int MAX_CERTIFIED = 16_384;
  private static final long REPEAT_MILLIS = 60_000;

  /** A TLS peer's certificate has a role. Precedes the link's first input. */
  public record Certified(NodeId peer, CertifiedRole role) implements HostInput {}

  /** A handler outside the core has refused a worker; see {@link #refuse}. */
  public record Refused(NodeId peer, String action) implements HostInput {}

  private final HostContext context;
  private final RegistryReplica replica;
  private final Budgets budgets;
  private final PairwiseKeys keys;
  private final Map<NodeId, CertifiedRole> certified = new TreeMap<>();
  private final Set<NodeId> linked = new TreeSet<>();

  /** When each recently audited refusal may be audited again, earliest first. */
  private final LinkedHashMap<Refused, Long> audited = new LinkedHashMap<>();

  private long newestWorkerIndex = -1;

  public PeerAccess(HostContext context, RegistryReplica replica) {
    this.context = context;
    this.replica = replica;
    budgets = new Budgets(context);
    keys = new PairwiseKeys(context);
    ownCertificateChanged();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Certified.class, c -> certify(c.peer(), c.role()));
    bus.on(Refused.class, r -> refuse(r.peer(), r.action()));
    bus.on(Signal.LinkUp.class, link -> linked.add(link.peer()));
    bus.on(Signal.LinkDown.class, link -> linked.remove(link.peer()));
  }

  public void ownCertificateChanged() {
    CertifiedRole.of(context.identity.certificate()).ifPresent(role -> certify(context.self, role));
  }

  private void certify(NodeId host, CertifiedRole role) {
    if (certified.size() >= MAX_CERTIFIED) {
      certified.keySet().removeIf(id -> !linked.contains(id) && !id.equals(context.self));
    }
    certified.merge(host, role, (a, b) -> a.registryIndex() > b.registryIndex() ? a : b);
    if (role.worker()) {
      newestWorkerIndex = Math.max(newestWorkerIndex, role.registryIndex());
    }
  }

  /**
   * Whether the host is a worker. The result is conclusive for this host, a linked peer, or a host
   * in the replica.
   */
  public boolean isWorker(NodeId host) {
    CertifiedRole role = certified.get(host);
    if (role != null
        && (role.registryIndex() > replica.index() || replica.view().host(host).isEmpty())) {
      return role.worker();
    }
    return replica.view().isWorker(host);
  }

  /** Whether the host is an admin; false while its role is unknown. */
  public boolean isAdmin(NodeId host) {
    return !isWorker(host) && (linked.contains(host) || replica.view().host(host).isPresent());
  }

  /**
   * Whether the host is a worker, or has an unknown role in a cluster with workers. Use this for an
   * ID from gossip, where a worker can invent members.
   */
  public boolean mayBeWorker(NodeId host) {
    return isWorker(host) || (hasWorkers() && !isAdmin(host));
  }

  /** Whether neither the registry nor a certificate vouches for a member that could be invented. */
  public boolean isUnverified(NodeId host) {
    return replica.view().created() && mayBeWorker(host) && !isWorker(host);
  }

  /**
   * Whether the cluster has workers, in which case a gossip datagram has to prove its sender. Hosts
   * with current replicas agree on this.
   */
  public boolean hasWorkers() {
    return replica.hasWorkers() || newestWorkerIndex > replica.index();
  }

  public PairwiseKeys keys() {
    return keys;
  }

  /** Whether a peer may ask about a network. A worker whose scope is not known yet may not. */
  public boolean mayUse(NodeId peer, String networkId) {
    RegistryView view = replica.view();
    return !isWorker(peer)
        || (view.active(peer)
            && view.isWorker(peer)
            && view.networkById(networkId)
                .filter(network ->
                    view.host(peer).orElseThrow().grant().scope().allowsNetwork(network.name()))
                .isPresent());
  }

  /** The role for a registered host's next certificate; null if it needs none. */
  public @Nullable CertifiedRole roleToCertify(NodeId host) {
    boolean worker = isWorker(host);
    return worker || certified.containsKey(host)
        ? new CertifiedRole(worker, replica.index())
        : null;
  }

  /** Whether this host was promoted or demoted after its certificate was issued. */
  public boolean ownCertificateIsOutdated() {
    CertifiedRole own = certified.get(context.self);
    return isWorker(context.self) != (own != null && own.worker());
  }

  /** Applies a rule to a linked peer's message. Returns why it is refused, or null. */
  public @Nullable String refusal(NodeId peer, PeerRule rule, Enum<?> message) {
    Budget budget = rule.budget();
    if (rule.role() == Role.ADMIN && isWorker(peer)) {
      return refuse(peer, "sending '" + words(message) + "'");
    }
    return budget == null || spend(peer, budget, 1) ? null : exceeded(budget);
  }

  /** Charges a worker; returns false if it is over the limit. Admins have none. */
  public boolean spend(NodeId sender, Budget budget, int tokens) {
    NodeId account = account(sender);
    if (account == null || budgets.take(account, budget, tokens)) {
      return true;
    }
    throttled(account, budget);
    return false;
  }

  /** Like {@link #spend} without an audit entry, for limits that a large outage can reach too. */
  public boolean allows(NodeId sender, Budget budget) {
    NodeId account = account(sender);
    return account == null || take(account, budget);
  }

  /** Charges a worker for work that is already done. */
  public void charge(NodeId sender, Budget budget, int tokens) {
    NodeId account = account(sender);
    if (account != null) {
      budgets.charge(account, budget, tokens);
    }
  }

  /** Like {@link #allows}, for a datagram that any member could have sealed. */
  public boolean allowsUnproven(NodeId sender, boolean fromItsAddress, Budget budget) {
    return take(fromItsAddress && replica.view().active(sender) ? sender : context.self, budget);
  }

  private boolean take(NodeId account, Budget budget) {
    boolean taken = budgets.take(account, budget, 1);
    if (!taken) {
      context.reject("RATE_LIMITED");
    }
    return taken;
  }

  /**
   * How many of an owner's record signatures may be checked now.
   *
   * @param sender null for a gossip datagram that any worker could have sealed
   */
  public int signatureAllowance(@Nullable NodeId sender, NodeId owner) {
    NodeId account = account(sender);
    if (account != null && budgets.available(account, Budget.FORGED_SIGNATURES) <= 0) {
      throttled(account, Budget.FORGED_SIGNATURES);
      return 0;
    }
    NodeId payer = account(owner);
    return payer == null ? Integer.MAX_VALUE : budgets.available(payer, Budget.RECORD_SIGNATURES);
  }

  /**
   * Charges for signature checks. A forgery is charged to its sender, so that it cannot use up the
   * owner's budget.
   */
  public void signaturesChecked(@Nullable NodeId sender, NodeId owner, int count, boolean forged) {
    NodeId account = account(forged ? sender : owner);
    if (account != null) {
      budgets.charge(account, forged ? Budget.FORGED_SIGNATURES : Budget.RECORD_SIGNATURES, count);
    }
  }

  /** Unproven datagrams and unverified members share one account, kept under this host's ID. */
  private @Nullable NodeId account(@Nullable NodeId sender) {
    if (sender == null || isUnverified(sender)) {
      return hasWorkers() ? context.self : null;
    }
    return isWorker(sender) ? sender : null;
  }

  /** Counts and audits an action that only an admin may take, and returns the error message. */
  public String refuse(NodeId worker, String action) {
    String cause = needsAdmin(action);
    context.reject("ROLE_REQUIRED");
    audit(worker, cause);
    return cause;
  }

  public static String needsAdmin(String action) {
    return action + " requires the admin role";
  }

  private void throttled(NodeId account, Budget budget) {
    context.reject("RATE_LIMITED");
    if (!context.budget.isStarved()) { // otherwise the worker may not be at fault
      audit(account, exceeded(budget));
    }
  }

  private static String exceeded(Budget budget) {
    return needsAdmin("exceeding the rate limit on " + words(budget));
  }

  /** Reports a refusal, unless it is a repeat or the peer has caused too many. */
  public void audit(NodeId peer, String cause) {
    while (!audited.isEmpty() && audited.firstEntry().getValue() <= context.now()) {
      audited.pollFirstEntry();
    }
    Refused refusal = new Refused(peer, cause);
    if (!audited.containsKey(refusal) && budgets.take(peer, Budget.AUDIT_ENTRIES, 1)) {
      audited.put(refusal, context.inMillis(REPEAT_MILLIS));
      // Workers can share a name.
      String id = peer.shortForm();
      String name = replica.view().host(peer).map(h -> h.name() + " (" + id + ")").orElse(id);
      context.event("peer-refused", peer.equals(context.self) ? "gossip datagrams" : name, cause);
    }
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
