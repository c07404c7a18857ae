package io.weft.node.dataplane;

import io.weft.gossip.IpText;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.node.api.ApiException;
import io.weft.node.config.AddressChoice;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.kernel.AddressOwner;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.netlink.NetlinkException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

  private final InetAddress local;
  private final Supplier<List<PeerAddress>> peers;
  private final Consumer<InetAddress> moved;
  private final Thread thread;
  private String device;

  /**
   * Watches the calling thread's network namespace.
   *
   * @param local the address to watch
   * @param device the interface that had it last
   * @param peers the new address is the one on the way to them
   * @param moved hears of the new address, once
   */
  public AddressMonitor(
      InetAddress local,
      String device,
      Supplier<List<PeerAddress>> peers,
      Consumer<InetAddress> moved) {

    this.local = local;
    this.device = device;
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
              replacement().filter(a -> a.getClass().equals(local.getClass()) && !a.equals(local));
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

  /** Without a route to go by, another interface's address is no replacement. */
  private Optional<InetAddress> replacement() {
    try {
      List<PeerAddress> current = peers.get();
      return PeerLookup.localAddress(current)
          .or(
              () ->
                  Optional.of(AddressChoice.detect(current).address())
                      .filter(
                          only ->
                              AddressOwner.of(only)
                                  .map(LinkState::name)
                                  .equals(Optional.of(device))));
    } catch (ApiException | KernelException | NetlinkException | LibcException _) {
      return Optional.empty();
    }
  }

  private boolean isHere() {
    try {
      Optional<LinkState> owner = AddressOwner.of(local);
      owner.ifPresent(link -> device = link.name());
      return owner.isPresent();
    } catch (NetlinkException | LibcException e) {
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
  }
}
