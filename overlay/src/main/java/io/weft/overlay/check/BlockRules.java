package io.weft.overlay.check;

import io.weft.overlay.check.AddressFinding.Kind;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds orphaned and leaked blocks, and exhausted subnets. */
final class BlockRules {
  /** The maximum number of holders listed in a finding. */
  static final int MAX_NAMED = 8;

  private final Hosts hosts;
  private final long quarantineMillis;

  private final List<AddressFinding> findings;

  BlockRules(Hosts hosts, RegistryView registry, List<AddressFinding> findings) {
    this.hosts = hosts;
    this.quarantineMillis = registry.quarantineMillis();

    this.findings = findings;
  }

  void blocks(Subnet subnet, long nowMillis) {
    SortedMap<NodeId, List<Lease>> byHolder = new TreeMap<>();
    for (Lease lease : subnet.leased()) {
      byHolder.computeIfAbsent(lease.holder(), any -> new ArrayList<>()).add(lease);
    }
    byHolder.forEach((holder, leases) -> {
      if (hosts.present(holder)) {
        leaks(subnet, leases);
      } else {
        leases.forEach(this::orphan);
      }
    });
    for (Lease lease : subnet.leasedAlone()) {
      if (!hosts.present(lease.holder())) {
        orphan(lease);
      } else if (!subnet.isUsed(lease.block())) {
        leak(
            lease,
            "%s holds it, but no endpoint there uses it",
            "%s releases it automatically within a minute; check again");
      }
    }
    if (subnet.free() == 0 && !subnet.hasSpare(hosts::present)) {
      full(subnet, byHolder, nowMillis);
    }
  }

  private void orphan(Lease lease) {
    NodeId holder = lease.holder();
    findings.add(
        new AddressFinding(
            Kind.ORPHAN,
            lease.networkName(),
            lease.block(),
            null,
            List.of(holder),
            "%s holds it, and %s".formatted(hosts.name(holder), hosts.absence(holder)),
            hosts.hasLeft(holder)
                ? "the registry frees it automatically and this replica may be lagging; check again"
                : ("it stays leased to %s in case it returns; otherwise run 'weft node remove %s' on an"
                        + " admin to free it after %d s")
                    .formatted(hosts.name(holder), holder.shortForm(), quarantineMillis / 1000)));
  }

  /**
   * Reports a host's surplus empty blocks. A host needs its used blocks, plus one if those are
   * full.
   */
  private void leaks(Subnet subnet, List<Lease> leases) {
    boolean room =
        leases.stream().anyMatch(l -> subnet.isUsed(l.block()) && subnet.hasRoom(l.block()));
    for (Lease lease : leases) {
      if (!subnet.isUsed(lease.block()) && subnet.network().mayLease(lease.block())) {
        if (room) {
          leak(
              lease,
              "%s holds it but has no endpoint in it, and has room in another block",
              !lease.block().isIpv6()
                  ? "%s releases it automatically within a minute; check again"
                  : "no action is needed while other blocks are free: %s will use it when its other block is"
                      + " full");
        }
        room = true;
      }
    }
  }

  private void leak(Lease lease, String what, String remedy) {
    String name = hosts.name(lease.holder());
    findings.add(
        new AddressFinding(
            Kind.LEAK,
            lease.networkName(),
            lease.block(),
            null,
            List.of(lease.holder()),
            what.formatted(name),
            remedy.formatted(name)));
  }

  private void full(Subnet subnet, SortedMap<NodeId, List<Lease>> byHolder, long nowMillis) {
    List<Map.Entry<NodeId, List<Lease>>> most = new ArrayList<>(byHolder.entrySet());
    most.sort(Comparator.comparingInt(entry -> -entry.getValue().size()));
    List<String> parts = new ArrayList<>();
    most.stream()
        .limit(MAX_NAMED)
        .forEach(e -> parts.add(hosts.name(e.getKey()) + " holds " + e.getValue().size()));
    if (most.size() > MAX_NAMED) {
      parts.add("%d more hosts hold the rest".formatted(most.size() - MAX_NAMED));
    }
    List<Lease> resting = subnet.resting();
    if (!resting.isEmpty()) {
      parts.add(resting.size() + " in quarantine");
    }
    long next = resting.stream().mapToLong(Lease::reusableAtMillis).min().orElse(nowMillis);
    findings.add(
        new AddressFinding(
            Kind.FULL,
            subnet.network().name(),
            null,
            null,
            most.stream().map(Map.Entry::getKey).toList(),
            "no /%d is free in %s: %s"
                .formatted(subnet.blockLength(), subnet.range(), String.join(", ", parts)),
            (resting.isEmpty()
                    ? ""
                    : "one becomes free in %d s; ".formatted(Math.ceilDiv(next - nowMillis, 1000)))
                + "release a host's blocks by removing it and its endpoints with 'weft leave', or with"
                + " 'weft node remove' if it has failed; or use 'weft network create' for a network with"
                + " more blocks (--subnet, --host-block)"));
  }
}
