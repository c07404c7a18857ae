package io.weft.vxlan.kernel;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;

/** Waits for new default routes in the network namespace of the thread that creates it. */
public final class DefaultRouteWatch implements AutoCloseable {
  private static final int POLLFD_BYTES = 8;
  private static final int DESTINATION_LENGTH_OFFSET = 1;

  private final NetlinkSubscription routes =
      new NetlinkSubscription(Netlink.PROTOCOL_ROUTE, NetlinkWatch.ROUTING);
  private final NativeBuffer polled = new NativeBuffer(POLLFD_BYTES);

  public DefaultRouteWatch() {
    polled.putHost32(0, routes.fd());
    polled.putHost16(Integer.BYTES, Descriptors.POLLIN);
  }

  /** Waits for any change of the routes, and returns whether a default route was added. */
  public boolean await(int timeoutMillis) {
    int _ = Descriptors.tryPoll(polled.segment(), 1, timeoutMillis);
    return routes.take().stream()
        .anyMatch(message ->
            message.type() == RouteCodec.RTM_NEWROUTE
                && message.payload().get(DESTINATION_LENGTH_OFFSET) == 0);
  }

  @Override
  public void close() {
    routes.close();
  }
}
