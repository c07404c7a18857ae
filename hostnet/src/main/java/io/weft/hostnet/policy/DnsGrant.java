package io.weft.hostnet.policy;

import java.net.InetAddress;

/** An address that an endpoint received for a name, which is lowercase without a trailing dot. */
record DnsGrant(String name, InetAddress address) {}
