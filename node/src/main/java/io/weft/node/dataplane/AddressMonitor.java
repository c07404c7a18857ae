package io.weft.node.dataplane;

import io.weft.gossip.IpText;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkNews;
import io.weft.vxlan.netlink.NetlinkWatch;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that this host has lost the address at which its peers reach it, and which one it has
 * instead: a lease has run out, or the machine was moved to another network. What the agent has
 * open is all bound to the old one, so that a new start is the way to go on.
 */
public final class AddressMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");
  private static final long LOOK_MILLIS = 1_000;

  /** A network service that starts anew takes addresses away for a moment. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Kernel host;
  private final InetAddress local;
  private final List<PeerAddress> peers;
  private final Consumer<InetAddress> moved;
  private final Thread thread;
  private final NetlinkNews notifications =
      new NetlinkNews(Netlink.PROTOCOL_ROUTE, NetlinkWatch.ADDRESSES);
  private boolean confirmed;

  /**
   * Watches the calling thread's network namespace.
   *
   * @param host is closed with this
   * @param local the address to watch
   * @param peers the new address is the one on the way to them
   * @param moved hears of the new address, once
   */
  public AddressMonitor(
      Kernel host, InetAddress local, List<PeerAddress> peers, Consumer<InetAddress> moved) {
    this.host = host;
    this.local = local;
    this.peers = peers;
    this.moved = moved;
    thread = Thread.ofPlatform().name("weft-address-watch").daemon(true).start(this::work);
  }

  private void work() {
    long seenNanos = System.nanoTime();
    try {
      while (true) {
        Thread.sleep(LOOK_MILLIS);
        if (isHere()) {
          seenNanos = System.nanoTime();
        } else if (System.nanoTime() - seenNanos > PATIENCE_NANOS) {
          // Not one of the other family, which may be back sooner: peers would look for it in vain.
          Optional<InetAddress> next =
              PeerLookup.localAddress(peers)
                  .filter(a -> a.getClass().equals(local.getClass()) && !a.equals(local));
          if (next.isPresent()) {
            LOG.warn(
                "event=address-changed from={} to={}", IpText.of(local), IpText.of(next.get()));
            moved.accept(next.get());
            return;
          }
        }
      }
    } catch (InterruptedException e) {
      // Closed.
    }
  }

  private boolean isHere() {
    // Listing addresses dumps every link, so it waits for a change.
    if (notifications.take(() -> confirmed = false).isEmpty() && confirmed) {
      return true;
    }
    confirmed = false;
    try {
      confirmed =
          host.addresses().stream().anyMatch(address -> address.prefix().address().equals(local));
      return confirmed;
    } catch (KernelException e) {
      return true; // nothing is known: no reason to give up what works
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    notifications.close();
    host.close();
  }
}
