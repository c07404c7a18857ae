package io.weft.vxlan.xfrm;

import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSubscription;
import java.util.List;

/**
 * Receives {@link Mapping} notifications for Weft's SAs in the namespace where it was created. Not
 * thread-safe.
 */
public final class Mappings implements AutoCloseable {
  /** XFRMNLGRP_MAPPING of {@code linux/xfrm.h}, as a bit. */
  private static final int GROUP = 1 << 7;

  private final NetlinkSubscription notifications =
      new NetlinkSubscription(Netlink.PROTOCOL_XFRM, GROUP);

  /** Returns pending notifications in order, without blocking. An overflow loses some. */
  public List<Mapping> take() {
    return notifications.take().stream()
        .flatMap(m -> m.read(XfrmCodec::decodeMapping).stream())
        .toList();
  }

  @Override
  public void close() {
    notifications.close();
  }
}
