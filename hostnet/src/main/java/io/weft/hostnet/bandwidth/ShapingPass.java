package io.weft.hostnet.bandwidth;

import static io.weft.linux.tc.TrafficControl.CLSACT;
import static io.weft.linux.tc.TrafficControl.IFB;

import io.weft.linux.ffi.Errno;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.tc.TrafficControl;
import io.weft.linux.tc.TrafficControl.Hook;
import io.weft.linux.tc.TrafficControl.Qdiscs;
import io.weft.linux.tc.TrafficControl.Redirect;
import io.weft.linux.tc.TrafficControl.Slot;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares budgets with the kernel's qdiscs and filters, and writes only the differences. */
final class ShapingPass {
  private final Kernel host;
  private final TrafficControl tc;
  private final Qdiscs qdiscs;
  private final FairQueue fairQueue;
  private boolean fifoOnly;

  ShapingPass(Kernel host, TrafficControl tc) {
    this.host = host;
    this.tc = tc;
    qdiscs = tc.qdiscs();
    fairQueue = new FairQueue(tc, qdiscs);
  }

  /** Whether a budget got a single queue, because the kernel has no better one. */
  boolean fifoOnly() {
    return fifoOnly;
  }

  /** Returns whether anything had to change. */
  boolean enforce(Budget budget) {
    String name = budget.queue();
    if (host.link(name).filter(ShapingPass::isQueue).isEmpty()) {
      tc.createIfb(name);
    }
    LinkState queue = host.link(name).orElseThrow();
    boolean changed = !fairQueue.limits(queue.index(), budget) || !queue.up();
    boolean unshared = changed || !fairQueue.shares(queue.index(), budget);
    if (unshared) {
      fairQueue.limit(queue.index(), budget);
    }
    if (changed) {
      host.changeAll(
          List.of(new KernelChange.NoIpv6Autoconf(name), new KernelChange.SetUp(name, true)));
    }
    try {
      if (unshared) {
        boolean fair = fairQueue.share(queue.index(), budget);
        changed |= fair;
        fifoOnly |= !fair;
      }
    } finally {
      changed |= redirect(budget, queue); // the limit holds even if the child was refused
    }
    return changed;
  }

  private boolean redirect(Budget budget, LinkState queue) {
    boolean changed = false;
    for (Slot slot : budget.slots()) {
      ensureHooks(slot);
      Redirect actual = tc.redirect(slot).orElse(new Redirect(0, 0));
      if (actual.target() != queue.index()) {
        tc.putRedirect(slot, new Redirect(actual.handle(), queue.index()));
        changed = true;
      }
    }
    return changed;
  }

  /**
   * Ensures that the interface has a clsact qdisc. An ingress qdisc excludes clsact. The CNI
   * bandwidth plugin uses one for a pod's egress limit, so an egress limit of Weft's replaces it,
   * but only on Weft's own port.
   */
  private void ensureHooks(Slot slot) {
    String kind = qdiscs.hooks().get(slot.device());
    if (CLSACT.equals(kind)) {
      return;
    }
    if (kind != null) {
      String device =
          host.links().stream()
              .filter(link -> link.index() == slot.device())
              .map(LinkState::name)
              .findAny()
              .orElse("");
      if (slot.hook() != Hook.INGRESS || !DeviceNames.isPort(device)) {
        throw new NetlinkException(
            Errno.EEXIST, "remove the ingress qdisc that another program put on " + device);
      }
      tc.deleteHooks(slot.device());
    }
    tc.addHooks(slot.device());
    qdiscs.hooks().put(slot.device(), CLSACT);
  }

  /**
   * Removes the other queues, after their filters: a redirect to a missing device drops packets. A
   * filter stays as long as its queue, even if the container has moved that interface elsewhere.
   */
  void retain(Set<String> names) {
    Map<String, LinkState> links = host.snapshot().links();
    Set<Integer> queues = new HashSet<>();
    for (String name : names) {
      LinkState queue = links.get(name);
      if (queue != null) {
        queues.add(queue.index());
      }
    }
    for (LinkState link : links.values()) {
      if (link.kind().equals(LinkState.VETH) && CLSACT.equals(qdiscs.hooks().get(link.index()))) {
        retainFilters(link.index(), queues);
      }
    }
    host.changeAll(
        links.values().stream()
            .filter(link -> isQueue(link) && !queues.contains(link.index()))
            .map(link -> new KernelChange.DeleteLink(link.name()))
            .toList());
  }

  private void retainFilters(int device, Set<Integer> queues) {
    for (Direction direction : Direction.values()) {
      Slot slot = direction.slot(device);
      if (tc.redirect(slot).filter(found -> !queues.contains(found.target())).isPresent()) {
        tc.deleteFilter(slot);
        if (!tc.hasFilters(device)) {
          tc.deleteHooks(device);
        }
      }
    }
  }

  private static boolean isQueue(LinkState link) {
    return link.kind().equals(IFB) && DeviceNames.isQueue(link.name());
  }
}
