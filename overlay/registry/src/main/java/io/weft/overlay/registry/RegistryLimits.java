package io.weft.overlay.registry;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredNetwork;

/** The bounds of the registry; every list in it has one. */
public final class RegistryLimits {
  /** Bytes of an idempotency key. */
  public static final int IDEMPOTENCY_KEY_BYTES = 16;

  /** Results cached for retries; the oldest are evicted first. */
  public static final int MAX_REMEMBERED_RESULTS = 4096;

  /** The pool of default subnets. */
  public static final IpPrefix AUTOMATIC_SUBNETS = IpPrefix.parseSubnet("10.32.0.0/12");

  /** Prefix length of the largest automatic subnet. */
  public static final int AUTOMATIC_SUBNET_LENGTH = 16;

  /** The first VNI of the range reserved for automatic choice. */
  public static final int FIRST_AUTOMATIC_VNI = 1_000_001;

  /** The last VNI of the range reserved for automatic choice. */
  public static final int LAST_AUTOMATIC_VNI = 1_999_999;

  /** The largest VNI of a network: the last of 24 bits (RFC 7348, section 5) is for probes. */
  public static final int MAX_VNI = DesiredNetwork.PROBE_VNI - 1;

  /** A network's MTU when none is asked for, in bytes; hosts use less where tunnels need it. */
  public static final int DEFAULT_MTU = 1500;

  /** The smallest MTU of a network, in bytes: what IPv6 needs (RFC 8200, section 5). */
  public static final int MIN_MTU = 1280;

  /** The largest MTU of a network, in bytes. */
  public static final int MAX_MTU = 65_000;

  /** Prefix length of a host's IPv4 block, where the subnet is large enough. */
  public static final int HOST_BLOCK_LENGTH = 24;

  /** The longest prefix of a host's IPv4 block. */
  public static final int MAX_HOST_BLOCK_LENGTH = 30;

  /** Bits of an IPv6 subnet that number the hosts: a /64 is cut into /80. */
  public static final int HOST_BITS_IPV6 = 16;

  /** The longest prefix of an IPv6 subnet. */
  public static final int MAX_SUBNET6_LENGTH = 104;

  /** Prefix length of the smallest IPv4 subnet. */
  public static final int MAX_SUBNET_LENGTH = 28;

  /** The limit on a network's auxiliary addresses. */
  public static final int MAX_AUXILIARY_ADDRESSES = 256;

  public static final int MAX_NETWORKS = 16_384;

  public static final int MAX_SERVICES = 4096;

  /** Routes that manifests declare. */
  public static final int MAX_ROUTES = 4096;

  /** Custom DNS record sets and forwarded zones, across all networks. */
  public static final int MAX_DNS_SETS = 4096;

  /** Bytes of the values of all DNS record sets. */
  public static final int MAX_DNS_BYTES = 2 << 20;

  /** Values in one DNS record set. */
  public static final int MAX_DNS_VALUES = 32;

  public static final int MAX_DNS_SET_BYTES = 4096;
  public static final int MAX_TXT_BYTES = 2048;
  public static final int MAX_ZONE_SERVERS = 3;

  /** Drained or reweighted backends of one service. */
  public static final int MAX_BACKEND_SETTINGS = 128;

  public static final int MAX_IDENTITIES = 1024;

  public static final int MAX_POLICIES = 16_384;

  /** The policy limit in a cluster without {@link Capability#MANY_POLICIES}. */
  public static final int MAX_POLICIES_LEVEL_2 = 1024;

  /** Bytes of all policies; no more than level 2 allows, so snapshots and backups still fit. */
  public static final int MAX_POLICIES_BYTES = 8 << 20;

  /** Bytes of the policies in one command. A lagging replica gets 256 commands at once. */
  public static final int MAX_POLICY_BATCH_BYTES = 16_384;

  /** Rules of one policy. */
  public static final int MAX_POLICY_RULES = 32;

  /** Ports and ranges of ports in one rule. */
  public static final int MAX_RULE_PORTS = 32;

  /** Ports and ranges in a network's policies, until {@link Capability#MANY_POLICIES}. */
  public static final int MAX_NETWORK_PORTS = 1024;

  /** Bytes of one policy in the log. */
  public static final int MAX_POLICY_BYTES = 8192;

  /**
   * The size limit of a policy with domain rules. It fits a command, and 256 of them fit a link's
   * queue.
   */
  public static final int MAX_DOMAIN_POLICY_BYTES = 49_152;

  /** Entries of a domain rule's {@code private}. */
  public static final int MAX_PRIVATE_RANGES = 32;

  /** Hosts known at once, departed ones included. */
  public static final int MAX_HOSTS = 16_384;

  /** The most recently departed hosts, which are not pruned while there is room. */
  public static final int KEPT_DEPARTURES = 1024;

  /** Hosts pruned since the last CA rotation. */
  public static final int MAX_TOMBSTONES = 262_144;

  /** Tokens known at once; expired ones make room. */
  public static final int MAX_TOKENS = 1024;

  /** Joins that one token may allow. */
  public static final int MAX_TOKEN_USES = 1000;

  /** Blocks leased, fenced or in quarantine at once. */
  public static final int MAX_LEASES = 262_144;

  /** Voters wanted at once. */
  public static final int MAX_VOTERS = 7;

  /** The shortest delay before a failed voter is replaced. It is longer than a voter's restart. */
  public static final long MIN_REPLACE_AFTER_MILLIS = 10_000;

  /** The longest delay before a failed voter is replaced: 30 days. */
  public static final long MAX_REPLACE_AFTER_MILLIS = 30L * 24 * 3600 * 1000;

  /** Bytes of one sealed CA key, and of a CA certificate. */
  public static final int MAX_BLOB_BYTES = 16_384;

  /** Bytes of a gossip key's fingerprint. */
  public static final int KEY_FINGERPRINT_BYTES = 32;

  /** Bytes of one command. */
  public static final int MAX_COMMAND_BYTES = 65_536;

  /** Bytes of a command before a voter adds its origin. */
  public static final int MAX_REQUEST_BYTES = MAX_COMMAND_BYTES - 64;

  /** Bytes of a worker's command. The largest reclaims {@link #MAX_RECLAIMED} blocks. */
  public static final int MAX_WORKER_REQUEST_BYTES = 2048;

  /** Bytes of a whole state. */
  public static final int MAX_STATE_BYTES = 64 << 20;

  /** A snapshot chunk, which must fit a command with its envelope. */
  public static final int RESTORE_PART_BYTES = 60_000;

  /** Blocks reclaimed by one command. */
  public static final int MAX_RECLAIMED = 64;

  /** The longest quarantine: 30 days. */
  public static final long MAX_QUARANTINE_MILLIS = 30L * 24 * 3600 * 1000;

  private RegistryLimits() {}

  public static boolean isAutomaticVni(int vni) {
    return vni >= FIRST_AUTOMATIC_VNI && vni <= LAST_AUTOMATIC_VNI;
  }
}
