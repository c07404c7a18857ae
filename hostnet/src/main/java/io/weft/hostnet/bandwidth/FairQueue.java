package io.weft.hostnet.bandwidth;

import io.weft.linux.ffi.Errno;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.tc.QueueKind;
import io.weft.linux.tc.TrafficControl;
import io.weft.linux.tc.TrafficControl.Qdisc;
import io.weft.linux.tc.TrafficControl.Qdiscs;
import io.weft.linux.tc.TrafficControl.Site;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sets up the qdiscs of IFB devices, for one pass. A token bucket sets the rate, and its child
 * decides which packet goes next, so that a bulk flow cannot starve the others. The child is the
 * first of these that the kernel has:
 *
 * <ol>
 *   <li>fq_codel, with a queue for each flow;
 *   <li>HTB, which takes turns between the {@link TrafficClass}es and limits nothing itself;
 *   <li>the token bucket's own FIFO.
 * </ol>
 *
 * <p>SFQ is not among them, because it holds at most 127 packets of a flow's burst.
 */
final class FairQueue {
  private static final int BUCKET = 0x7940 << 16;
  private static final int CHILD = 0x7941 << 16;
  private static final QueueKind CLASSES = new QueueKind.Htb(TrafficClass.LOOKUPS.minor());

  /** The largest GSO packet without BIG TCP. */
  private static final int MAX_QUANTUM_BYTES = 64 << 10;

  private final TrafficControl tc;
  private final Qdiscs qdiscs;

  /** The kinds that the kernel has refused. It runs modprobe for each attempt. */
  private final Set<String> missing = new HashSet<>();

  FairQueue(TrafficControl tc, Qdiscs qdiscs) {
    this.tc = tc;
    this.qdiscs = qdiscs;
  }

  /** Whether the device limits the rate as the budget says. */
  boolean limits(int device, Budget budget) {
    Qdisc root = qdiscs.roots().get(device);
    return root != null && root.handle() == BUCKET && root.matches(budget.bucket());
  }

  /** Whether the device, as it was before this pass, shares the rate as the budget says. */
  boolean shares(int device, Budget budget) {
    return has(child(device), budget.flowQueues())
        || (has(child(device), CLASSES)
            && Stream.of(TrafficClass.values())
                .allMatch(each -> has(leaf(device, each), each.queue(budget)))
            && tc.classifiers(device, CHILD) == TrafficClass.CLASSIFIERS.size());
  }

  /** Sets the rate. A token bucket without a child gets its own FIFO. */
  void limit(int device, Budget budget) {
    tc.putRoot(device, BUCKET, budget.bucket());
  }

  /** Sets the token bucket's child. Returns false if the kernel has only the FIFO. */
  boolean share(int device, Budget budget) {
    Site site = child(device);
    Qdisc present = qdiscs.children().get(site);
    if (!has(site, CLASSES)) {
      if (present != null
          && present.handle() == CHILD
          && !present.kind().equals(budget.flowQueues().name())) {
        tc.putQueue(site, 0, new QueueKind.Fifo(budget.bucket().queueBytes())); // frees the handle
      }
      if (tryChild(site, budget.flowQueues())) {
        return true;
      }
      if (!tryChild(site, CLASSES)) {
        return false;
      }
    }
    int quantum = Math.min(budget.bucket().burstBytes(), MAX_QUANTUM_BYTES);
    for (TrafficClass each : TrafficClass.values()) {
      tc.putUnlimitedClass(leaf(device, each), quantum);
      tc.putQueue(leaf(device, each), 0, each.queue(budget));
    }
    if (tc.classifiers(device, CHILD) != TrafficClass.CLASSIFIERS.size()) {
      tc.replaceClassifiers(device, CHILD, TrafficClass.CLASSIFIERS);
    }
    return true;
  }

  private boolean tryChild(Site site, QueueKind kind) {
    if (missing.contains(kind.name())) {
      return false;
    }
    try {
      tc.putQueue(site, CHILD, kind);
      return true;
    } catch (NetlinkException e) {
      if (e.errno() != Errno.ENOENT) {
        throw e;
      }
      missing.add(kind.name());
      return false;
    }
  }

  private boolean has(Site site, QueueKind kind) {
    Qdisc found = qdiscs.children().get(site);
    return found != null
        && found.kind().equals(kind.name())
        && (kind instanceof QueueKind.Fifo || found.handle() == CHILD)
        && kind.matches(found);
  }

  private static Site child(int device) {
    return new Site(device, BUCKET | 1);
  }

  private static Site leaf(int device, TrafficClass trafficClass) {
    return new Site(device, CHILD | trafficClass.minor());
  }
}
