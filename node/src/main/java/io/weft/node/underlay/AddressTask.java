package io.weft.node.underlay;

import io.weft.gossip.IpText;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.node.api.ApiException;
import io.weft.node.config.AddressChoice;
import io.weft.overlay.agent.control.Problem;
import io.weft.vxlan.kernel.AddressOwner;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects that another address has replaced the one that the agent's sockets are bound to. */
public final class AddressTask implements HostTask {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  /**
   * How many runs the address may be missing. A restarting network service removes addresses
   * briefly.
   */
  private static final int GRACE_RUNS = 3;

  private final InetAddress local;
  private final Supplier<List<PeerAddress>> peers;
  private final Consumer<InetAddress> moved;
  private int missingRuns;
  private String device;

  /**
   * Watches the calling thread's network namespace.
   *
   * @param local the address to watch
   * @param device the interface that had it last
   * @param peers the new address is the one on the way to them
   * @param moved receives the new address
   */
  public AddressTask(
      InetAddress local,
      String device,
      Supplier<List<PeerAddress>> peers,
      Consumer<InetAddress> moved) {

    this.local = local;
    this.device = device;
    this.peers = peers;
    this.moved = moved;
  }

  @Override
  public List<Problem> run(Snapshot state) {
    missingRuns = isHere() ? 0 : missingRuns + 1;
    if (missingRuns > GRACE_RUNS) {
      // The other family may return sooner, but peers could not reach it.
      Optional<InetAddress> next =
          replacement().filter(a -> a.getClass().equals(local.getClass()) && !a.equals(local));
      if (next.isPresent()) {
        LOG.warn("event=address-changed from={} to={}", IpText.of(local), IpText.of(next.get()));
        missingRuns = 0;
        moved.accept(next.get());
      }
    }
    return List.of();
  }

  @Override
  public boolean needsRetry() {
    return missingRuns > 0;
  }

  /**
   * The host's new address, if any. Without a route to a peer, only an address of the same
   * interface counts.
   */
  private Optional<InetAddress> replacement() {
    try {
      List<PeerAddress> current = peers.get();
      return PeerLookup.localAddress(current)
          .or(() ->
              Optional.of(AddressChoice.detect(current).address())
                  .filter(only ->
                      AddressOwner.of(only).map(LinkState::name).equals(Optional.of(device))));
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
}
