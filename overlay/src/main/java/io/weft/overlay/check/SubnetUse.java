package io.weft.overlay.check;

import io.weft.linux.ip.IpPrefix;

/**
 * The usage of a subnet. A block whose quarantine has expired counts as free.
 *
 * @param blocks the total; each is leased, quarantined, fenced or free
 * @param addresses distinct addresses in use
 */
public record SubnetUse(
    String network,
    IpPrefix subnet,
    long blocks,
    long leased,
    long quarantined,
    long fenced,
    long free,
    long endpoints,
    long addresses) {}
