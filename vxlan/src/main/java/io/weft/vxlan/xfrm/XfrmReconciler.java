package io.weft.vxlan.xfrm;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.kernel.KernelException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the kernel's SAs and policies with the desired tunnels. Not thread-safe.
 *
 * <p>It fails closed (INV-SEC-1): {@link #guard} blocks the VXLAN port in both directions and
 * families before any device is up, and tunnels only add exceptions.
 *
 * <p>An SA is never re-added under the same SPI (INV-SEC-2), since resetting its sequence would
 * repeat nonces or clear the replay window. A removed SA is reported until it is rekeyed.
 *
 * <p>SAs inherited from a previous run stay until replaced (INV-NET-4): outbound until a new one
 * exists, inbound until the peer has used a new one. Those of hosts without a tunnel are removed
 * once the host is settled.
 */
public final class XfrmReconciler {

  private static final IpPrefix ANY_IPV4 = IpPrefix.parse("0.0.0.0/0");
  private static final IpPrefix ANY_IPV6 = IpPrefix.parse("::/0");

  private record Id(InetAddress destination, int spi) {
    String describe() {
      return "the security association 0x%08x to %s".formatted(spi, destination.getHostAddress());
    }
  }

  private final Xfrm xfrm;
  private final InetAddress local;
  private final int vxlanPort;
  private final int espUdpPort;
  private final Set<Id> added = new HashSet<>();
  private final Set<Id> inherited = new HashSet<>();
  private Set<Policy> wantedBefore = Set.of();
  private final List<Policy> blocks;

  private Set<InetAddress> workers = Set.of();
  private boolean inheritedLoaded;

  /**
   * Creates a reconciler.
   *
   * @param local this host's underlay address
   * @param vxlanPort the port to protect
   * @param espUdpPort this host's port for ESP in UDP
   */
  public XfrmReconciler(Xfrm xfrm, InetAddress local, int vxlanPort, int espUdpPort) {
    this.xfrm = xfrm;
    this.local = local;
    this.vxlanPort = vxlanPort;
    this.espUdpPort = espUdpPort;
    this.blocks = blocks(vxlanPort);
  }

  /**
   * Blocks plaintext VXLAN in both directions and families, and returns the blocks that were
   * missing.
   *
   * @throws KernelException on failure; no VXLAN device may then come up
   */
  public List<String> guard() {
    List<String> missing = new ArrayList<>();
    Set<Policy> present = new HashSet<>();
    for (Policy policy : xfrm.policies()) {
      if (policy.rule() instanceof Policy.Block) {
        present.add(policy);
      }
    }
    for (Policy block : blocks) {
      if (!present.contains(block)) {
        xfrm.put(block);
        missing.add(block.describe() + ", was missing");
      }
    }
    return missing;
  }

  /** Removes Weft's SAs but keeps the policies, which blocks all traffic. */
  public void removeKeys() {
    xfrm.associations().forEach(sa -> xfrm.removeAssociation(sa.destination(), sa.spi()));
  }

  /** Removes Weft's SAs and policies. Call only after the last VXLAN device is gone. */
  public void removeAll() {
    removeKeys();
    xfrm.policies().forEach(xfrm::remove);
    added.clear();
    inherited.clear();
    wantedBefore = Set.of();
    inheritedLoaded = true;
  }

  private static List<Policy> blocks(int vxlanPort) {
    List<Policy> blocks = new ArrayList<>();
    for (Direction direction : Direction.values()) {
      for (IpPrefix any : List.of(ANY_IPV4, ANY_IPV6)) {
        blocks.add(new Policy(direction, any, any, vxlanPort, new Policy.Block()));
      }
    }
    return blocks;
  }

  /** Applies the tunnels, and drops inherited SAs if the state disallows them. */
  public XfrmReport reconcile(DesiredState desired) {
    if (!desired.formerKeys()) {
      inherited.clear();
      inheritedLoaded = true;
    }
    return reconcile(desired.tunnels(), desired::isSettled);
  }

  /**
   * Applies blocks, inbound SAs, outbound SAs and removals, in that order. Continues after a failed
   * change.
   *
   * @param settled hosts whose inherited SAs can go if they have no tunnel
   * @throws KernelException if the kernel's state cannot be read
   */
  public XfrmReport reconcile(List<DesiredTunnel> tunnels, Predicate<InetAddress> settled) {
    Run run = new Run();
    Set<Policy> wantedPolicies = new HashSet<>(blocks);
    List<Policy> afterwards = new ArrayList<>();
    Map<Id, SaSpec> wanted = new LinkedHashMap<>();
    Set<Policy> presentPolicies = new HashSet<>(xfrm.policies());
    Map<Id, SaState> present = new LinkedHashMap<>();
    xfrm.associations().forEach(sa -> present.put(new Id(sa.destination(), sa.spi()), sa));
    blocks.forEach(block -> run.put(block, presentPolicies));
    for (DesiredTunnel tunnel : tunnels) {
      int refusalsBefore = run.refusals;
      for (SecurityAssociation inbound : tunnel.inbound()) {
        run.add(inbound(tunnel, inbound), present, wanted);
      }
      if (!tunnel.inbound().isEmpty()) {
        Policy accept = accept(tunnel.peer(), tunnel.scope() != null);
        wantedPolicies.add(accept);
        run.put(accept, presentPolicies);
      }
      SecurityAssociation outbound = tunnel.outbound();
      if (outbound != null && run.add(outbound(tunnel, outbound), present, wanted)) {
        Policy named =
            policy(Direction.OUT, local, tunnel.peer(), new Policy.Protect(outbound.spi()));
        // Relays know no per-CPU SPIs.
        boolean perCpu = outbound.processors() > 0 && tunnel.path() instanceof TunnelPath.Home;
        Policy send = perCpu ? named.withRule(new Policy.Protect(0)) : named;
        wantedPolicies.add(send);
        if (send.equals(named) || present.containsKey(new Id(tunnel.peer(), outbound.spi()))) {
          run.put(send, presentPolicies);
        } else {
          // Name the SPI first, or the kernel might pick an old SA just as it is removed.
          run.put(named, presentPolicies);
          afterwards.add(send);
        }
      }
      if (run.refusals > refusalsBefore) {
        run.refusedPeers.add(tunnel.peer());
      }
    }
    Set<Id> keep = new HashSet<>(wanted.keySet());
    for (SaState sa : stillInherited(tunnels, settled, present, wanted.keySet())) {
      keep.add(new Id(sa.destination(), sa.spi()));
      Policy former =
          sa.source().equals(local)
              ? policy(Direction.OUT, local, sa.destination(), new Policy.Protect(sa.spi()))
              : accept(sa.source(), presentPolicies.contains(accept(sa.source(), true)));
      if (Stream.concat(presentPolicies.stream(), wantedPolicies.stream())
          .noneMatch(other -> other.withRule(former.rule()).equals(former))) {
        run.put(former, presentPolicies);
      }
      wantedPolicies.add(former);
    }
    removeStale(run, wantedPolicies, presentPolicies, keep, present);
    afterwards.forEach(
        send -> run.attempt(send.describe() + ", was for a single CPU", () -> xfrm.put(send)));
    added.retainAll(wanted.keySet());
    wantedBefore = wantedPolicies;
    return new XfrmReport(run.found, run.damage, run.failures, run.lost, run.refusedPeers);
  }

  /** The peers that had an outbound SA, planned or inherited, after the last reconcile. */
  public Set<InetAddress> keyedPeers() {
    return wantedBefore.stream()
        .filter(policy ->
            policy.direction() == Direction.OUT && policy.rule() instanceof Policy.Protect)
        .map(policy -> policy.destination().address())
        .collect(Collectors.toSet());
  }

  /** The inherited SAs that are still needed. */
  private List<SaState> stillInherited(
      List<DesiredTunnel> tunnels,
      Predicate<InetAddress> settled,
      Map<Id, SaState> present,
      Set<Id> wanted) {
    if (!inheritedLoaded) {
      inherited.addAll(present.keySet());
      inheritedLoaded = true;
    }
    if (inherited.isEmpty()) {
      return List.of();
    }
    inherited.retainAll(present.keySet());
    inherited.removeAll(wanted);
    Map<InetAddress, DesiredTunnel> byPeer = new HashMap<>();
    tunnels.forEach(tunnel -> byPeer.put(tunnel.peer(), tunnel));
    inherited.removeIf(id -> !isNeeded(present.get(id), byPeer, settled, present));
    return inherited.stream()
        .map(present::get)
        .filter(Objects::nonNull)
        .sorted(SaState.ORDER)
        .toList();
  }

  private boolean isNeeded(
      @Nullable SaState sa,
      Map<InetAddress, DesiredTunnel> byPeer,
      Predicate<InetAddress> settled,
      Map<Id, SaState> present) {
    if (sa == null) {
      return false;
    }
    boolean outbound = sa.source().equals(local);
    if (!outbound && !sa.destination().equals(local)) {
      return false; // of an address that this host no longer has
    }
    InetAddress peer = outbound ? sa.destination() : sa.source();
    DesiredTunnel tunnel = byPeer.get(peer);
    if (tunnel == null) {
      return !settled.test(peer);
    }
    if (outbound) {
      return tunnel.outbound() == null;
    }
    return tunnel.inbound().stream()
        .flatMapToInt(SecurityAssociation::spis)
        .mapToObj(spi -> present.get(new Id(local, spi)))
        .noneMatch(newer -> newer != null && newer.packets() > 0);
  }

  private void removeStale(
      Run run,
      Set<Policy> wantedPolicies,
      Set<Policy> presentPolicies,
      Set<Id> wanted,
      Map<Id, SaState> present) {
    if (!wantedPolicies.containsAll(presentPolicies)) {
      Set<Policy> kept = new HashSet<>();
      wantedPolicies.forEach(policy -> kept.add(policy.withRule(new Policy.Block())));
      for (Policy policy : presentPolicies) {
        // A policy of the same selector with another SPI has just been replaced in place.
        if (!kept.contains(policy.withRule(new Policy.Block()))) {
          run.attempt(policy.describe() + ", was unexpected", () -> xfrm.remove(policy));
        }
      }
    }
    for (Id id : present.keySet()) {
      if (!wanted.contains(id)) {
        run.attempt(
            id.describe() + " was unexpected",
            () -> xfrm.removeAssociation(id.destination(), id.spi()));
      }
    }
  }

  /**
   * Builds a peer's inbound policy. A worker's frames must carry the mark of the scope table; the
   * block policy drops the rest.
   */
  private Policy accept(InetAddress peer, boolean worker) {
    return policy(Direction.IN, peer, local, new Policy.Protect(0))
        .withMark(worker || workers.contains(peer) ? KernelIds.MARK_IN_SCOPE : 0);
  }

  /** Names the peers whose frames the scope table checks, including those with inherited SAs. */
  public void restrict(Set<InetAddress> peers) {
    workers = peers;
  }

  private Policy policy(
      Direction direction, InetAddress source, InetAddress destination, Policy.Rule rule) {
    return new Policy(
        direction, IpPrefix.host(source), IpPrefix.host(destination), vxlanPort, rule);
  }

  private SaSpec inbound(DesiredTunnel tunnel, SecurityAssociation keys) {
    UdpEncapsulation udp = new UdpEncapsulation(tunnel.udpPort(), espUdpPort);
    return new SaSpec(tunnel.peer(), local, vxlanPort, keys, udp);
  }

  private SaSpec outbound(DesiredTunnel tunnel, SecurityAssociation keys) {
    UdpEncapsulation udp = new UdpEncapsulation(espUdpPort, tunnel.udpPort());
    return new SaSpec(local, tunnel.peer(), vxlanPort, keys, udp);
  }

  /** One reconcile's attempts. */
  private final class Run {

    private final List<String> found = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Map<InetAddress, Set<Integer>> lost = new HashMap<>();
    private final Set<InetAddress> refusedPeers = new HashSet<>();
    private int refusals;

    private void put(Policy policy, Set<Policy> present) {
      if (!present.contains(policy)) {
        String what = policy.describe() + ", was missing or modified";
        if (attempt(what, () -> xfrm.put(policy)) && wantedBefore.contains(policy)) {
          damage.add(what);
        }
      }
    }

    /** Ensures that an SA and its per-CPU SAs exist; returns whether the base SA does. */
    private boolean add(SaSpec agreed, Map<Id, SaState> present, Map<Id, SaSpec> wanted) {
      List<Boolean> there = new ArrayList<>();
      for (SaSpec spec : agreed.withProcessors(local)) {
        there.add(addOne(spec, agreed.keys().spi(), present, wanted));
      }
      return there.getFirst(); // the fallback for CPUs without their own
    }

    private boolean addOne(
        SaSpec spec, int agreedSpi, Map<Id, SaState> present, Map<Id, SaSpec> wanted) {
      Id id = new Id(spec.destination(), spec.keys().spi());
      wanted.put(id, spec);
      SaState there = present.get(id);
      if (there != null
          && !there.larval()
          && there.source().equals(spec.source())
          && Objects.equals(there.encapsulation(), spec.encapsulation())) {
        added.add(id);
        return true;
      }
      if (there != null || added.contains(id)) {
        String what =
            there == null ? " was removed by another process" : " no longer matches the tunnel";
        failures.add(id.describe() + what + ": new keys must be negotiated");
        InetAddress peer = spec.source().equals(local) ? spec.destination() : spec.source();
        lost.computeIfAbsent(peer, p -> new TreeSet<>()).add(agreedSpi);
        return false;
      }
      if (attempt(id.describe() + " was missing", () -> xfrm.add(spec))) {
        added.add(id);
        return true;
      }
      return false;
    }

    private boolean attempt(String what, Runnable change) {
      found.add(what);
      try {
        change.run();
        return true;
      } catch (KernelException refused) {
        refusals++;
        failures.add(String.valueOf(refused.getMessage()));
        return false;
      }
    }
  }
}
