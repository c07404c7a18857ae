package io.weft.overlay.agent.keys;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Drives gossip key rotation on the registry leader. The new key is used once every live host holds
 * it, and the old key is removed once every live host uses the new one, so no datagram is lost
 * (INV-SEC-3). Absent hosts get a grace period; {@link KeyringController} updates them on their
 * return.
 */
public final class KeyRotationController implements Controller {
  static final long CHECK_MILLIS = 500;

  /** The grace period for a failed or unknown host, and for a key that no live host holds. */
  static final long ABSENT_MILLIS = 20_000;

  /** The delay between the last host's switch to the new key and the old key's removal. */
  static final long SETTLE_MILLIS = 2_000;

  private static final long NEVER = Long.MAX_VALUE;

  /**
   * A host that a rotation waits for.
   *
   * @param present alive or suspect; other hosts get only a grace period
   */
  public record Behind(NodeId id, boolean present) {}

  private final HostContext context;
  private final PeerAccess access;
  private final Directory directory;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final KeyringController controller;
  private final TreeMap<NodeId, Long> absentSince = new TreeMap<>();
  private long checkNanos;
  private long readySince = NEVER;
  private long lostSince = NEVER;
  private boolean proposing;

  public KeyRotationController(ClusterContext cluster, KeyringController controller) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.directory = cluster.directory();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.controller = controller;
  }

  @Override
  public void start() {
    checkNanos = context.now();
  }

  /** The hosts that block the current phase, in the local view. */
  public List<Behind> behind() {
    GossipEpochs epochs = replica.view().gossipEpochs();
    if (epochs.phase() == GossipEpochs.Phase.STEADY) {
      return List.of();
    }
    TreeMap<NodeId, Boolean> expected = new TreeMap<>();
    for (Host host : replica.view().hosts()) {
      if (host.state() == HostState.ACTIVE) {
        expected.put(host.id(), false);
      }
    }
    for (Member member : directory.others()) {
      if (member.present() && !access.isUnverified(member.id())) {
        expected.put(member.id(), true);
      } else if (member.state() == MemberState.LEFT) {
        expected.remove(member.id());
      }
    }
    expected.put(context.self, true);
    List<Behind> behind = new ArrayList<>();
    expected.forEach((id, present) -> {
      if (!completedPhase(epochs, keysOf(id))) {
        behind.add(new Behind(id, present));
      }
    });
    return Collections.unmodifiableList(behind);
  }

  private HostRecord.HeldKeys keysOf(NodeId id) {
    if (id.equals(context.self)) {
      return controller.held();
    }
    HostRecord host = directory.host(id);
    return host == null ? HostRecord.HeldKeys.UNKNOWN : host.keys();
  }

  private static boolean completedPhase(GossipEpochs epochs, HostRecord.HeldKeys keys) {
    return switch (epochs.phase()) {
      case STEADY -> true;
      case INSTALLING -> keys.accepted().contains(epochs.other().orElseThrow());
      case RETIRING -> keys.used() == epochs.used();
    };
  }

  @Override
  public void runDue() {
    if (checkNanos > context.now()) {
      return;
    }
    checkNanos = context.inMillis(CHECK_MILLIS);
    GossipEpochs epochs = replica.view().gossipEpochs();
    if (!voters.leads() || epochs.phase() == GossipEpochs.Phase.STEADY) {
      absentSince.clear();
      readySince = NEVER;
      lostSince = NEVER;
      return;
    }
    if (proposing) {
      return;
    }
    List<Behind> behind = behind();
    int other = epochs.other().orElseThrow();
    readySince = mayAdvance(behind) ? Math.min(readySince, context.now()) : NEVER;
    switch (epochs.phase()) {
      case STEADY -> {}
      case INSTALLING -> {
        lostSince = held(other) ? NEVER : Math.min(lostSince, context.now());
        if (lostSince != NEVER) {
          if (past(lostSince, ABSENT_MILLIS)) {
            propose(new KeyCommands.RemoveGossipKey(other));
          }
        } else if (readySince != NEVER) {
          propose(new KeyCommands.UseGossipKey(other));
        }
      }
      case RETIRING -> {
        if (readySince != NEVER && past(readySince, SETTLE_MILLIS)) {
          propose(new KeyCommands.RemoveGossipKey(other));
        }
      }
    }
  }

  @Override
  public boolean isDirty() {
    return checkNanos <= context.now();
  }

  /** Whether every lagging host has been absent for the grace period. */
  private boolean mayAdvance(List<Behind> behind) {
    TreeSet<NodeId> absent = new TreeSet<>();
    boolean waits = false;
    for (Behind host : behind) {
      if (host.present()) {
        waits = true;
      } else {
        absent.add(host.id());
        waits |= !past(absentSince.computeIfAbsent(host.id(), id -> context.now()), ABSENT_MILLIS);
      }
    }
    absentSince.keySet().retainAll(absent);
    return !waits;
  }

  /** Whether any live host holds the key. */
  private boolean held(int epoch) {
    return controller.held().accepted().contains(epoch)
        || directory.others().stream()
            .anyMatch(m -> m.present() && keysOf(m.id()).accepted().contains(epoch));
  }

  private boolean past(long since, long millis) {
    return context.now() - since >= millis * HostContext.NANOS_PER_MILLI;
  }

  private void propose(RegistryCommand command) {
    proposing = true;
    readySince = NEVER;
    lostSince = NEVER;
    proposer.submit(
        command,
        Reply.of(
            _ -> proposing = false,
            _ -> {
              proposing = false; // the leader's next check retries
            }));
  }

  @Override
  public long nextDeadlineNanos() {
    return replica.view().gossipEpochs().phase() == GossipEpochs.Phase.STEADY
        ? Long.MAX_VALUE
        : checkNanos;
  }
}
