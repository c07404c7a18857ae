package io.weft.overlay.records;

import io.weft.gossip.core.OwnerQuota;

/** The bounds of what a host may say about itself. */
public final class RecordLimits {
  /** Bytes of one record. */
  public static final int MAX_RECORD_BYTES = 8192;

  /** Digits of an endpoint's id at least: the device's name is made of as many. */
  public static final int MIN_ENDPOINT_ID_DIGITS = 11;

  /** Digits of an endpoint's id at most. */
  public static final int MAX_ENDPOINT_ID_DIGITS = 64;

  /** Addresses of one endpoint. */
  public static final int MAX_ADDRESSES = 16;

  /** DNS aliases of one endpoint. */
  public static final int MAX_ALIASES = 64;

  /** Advertised ports of one endpoint. */
  public static final int MAX_PORTS = 16;

  /** Labels of one endpoint. */
  public static final int MAX_LABELS = 64;

  /** Characters of a name, a label's key or value, a network's id, a role. */
  public static final int MAX_TEXT = 255;

  /** Gossip keys that a host may say it holds; it never holds more than three. */
  public static final int MAX_KEY_EPOCHS = 16;

  /** Peers that a host may name in its {@link UdpWish}. */
  public static final int MAX_UDP_PEERS = 8;

  /** Labels of a host. */
  public static final int MAX_HOST_LABELS = 32;

  /** UTF-8 bytes of one of them, written as {@code key=value}. */
  public static final int MAX_HOST_LABEL_BYTES = 200;

  /** Endpoints of one host. A Linux bridge has 1,023 ports, and the VXLAN device takes one. */
  public static final int MAX_ENDPOINTS = 1_022;

  /** Gossip bytes of a host's endpoints and label sets: a quarter of what receivers hold. */
  public static final int MAX_ENDPOINTS_BYTES = 1_024 * 1_024;

  /** The same at feature level 1, where each record carries its labels and peers replan in full. */
  public static final int MAX_ENDPOINTS_BYTES_LEVEL_1 = OwnerQuota.MAX_BYTES - 7 * 1_024;

  private RecordLimits() {}
}
