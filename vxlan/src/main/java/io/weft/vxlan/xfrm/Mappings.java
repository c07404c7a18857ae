package io.weft.vxlan.xfrm;

import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkNews;
import java.util.List;

/**
 * The {@link Mapping}s of Weft's associations in the network namespace that this was made in. For
 * one thread at a time.
 */
public final class Mappings implements AutoCloseable {
  /** XFRMNLGRP_MAPPING of {@code linux/xfrm.h}, as a bit. */
  private static final int GROUP = 1 << 7;

  private final NetlinkNews news = new NetlinkNews(Netlink.PROTOCOL_XFRM, GROUP);

  /** Those since the last time, the oldest first; of very many some are lost. Does not wait. */
  public List<Mapping> take() {
    return news.take().stream().flatMap(m -> m.read(XfrmCodec::decodeMapping).stream()).toList();
  }

  @Override
  public void close() {
    news.close();
  }
}
