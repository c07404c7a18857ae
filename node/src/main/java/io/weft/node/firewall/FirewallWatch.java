package io.weft.node.firewall;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.PollThread;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.vxlan.desired.DeviceNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Detects changes to the operator's firewall and routing rules, without starting a program. It
 * ignores the rules that Docker and Weft change for each container. The kernel queues a
 * notification before the command that caused it returns, so {@link #takeChanged} misses no
 * completed change. Thread-safe.
 */
public final class FirewallWatch implements AutoCloseable {
  /** RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV4_RULE and RTNLGRP_IPV6_RULE, as bits. */
  private static final int ADDRESSES_AND_RULES = 1 << 4 | 1 << 7 | 1 << 18;

  private static final int RTM_NEWRULE = 32;
  private static final int IFADDRMSG_BYTES = 8;
  private static final int IFA_LABEL = 3;

  // From nf_tables.h.
  private static final int NFGENMSG_BYTES = 4;
  private static final int NEWCHAIN = 3;
  private static final int DELCHAIN = 5;
  private static final int NEWRULE = 6;
  private static final int DELRULE = 8;
  private static final int NEWGEN = 15;
  private static final int TABLE = 1;
  private static final int CHAIN_NAME = 3;
  private static final int RULE_CHAIN = 2;
  private static final int RULE_EXPRESSIONS = 4;
  private static final int EXPRESSION_NAME = 1;
  private static final int EXPRESSION_DATA = 2;
  private static final int PAYLOAD_OFFSET = 3;
  private static final int CMP_OPERATOR = 2;
  private static final int CMP_DATA = 3;
  private static final int DATA_VALUE = 1;

  /** The offsets of the source address in the headers of IPv4 and IPv6. */
  private static final List<Integer> SOURCE_OFFSETS = List.of(12, 8);

  private final NetlinkSubscription routing =
      new NetlinkSubscription(Netlink.PROTOCOL_ROUTE, ADDRESSES_AND_RULES);
  private final @Nullable NetlinkSubscription nftables = subscribe();

  /** Empties the socket, which Weft's own tables would otherwise overflow. */
  private final @Nullable PollThread reader;

  private boolean changed;
  private long legacy = legacyDigest();

  /** Watches the calling thread's network namespace. */
  public FirewallWatch() {
    reader =
        nftables == null ? null : new PollThread("weft-docker-rules", nftables.fd(), this::drain);
  }

  private static @Nullable NetlinkSubscription subscribe() {
    try {
      return new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES);
    } catch (LibcException _) {
      return null; // a kernel without nftables
    }
  }

  /** Whether anything has changed since the last call. */
  public synchronized boolean takeChanged() {
    var _ = drain();
    take(routing, FirewallWatch::changesRouting);
    long before = legacy;
    legacy = legacyDigest();
    boolean result = changed || legacy != before;
    changed = false;
    return result;
  }

  private synchronized int drain() {
    if (nftables != null) {
      take(nftables, FirewallWatch::changesFirewall);
    }
    return PollThread.FOREVER;
  }

  private void take(NetlinkSubscription from, Predicate<NetlinkMessage> matters) {
    if (from.take(() -> changed = true).stream().anyMatch(matters)) {
      changed = true;
    }
  }

  private static boolean changesRouting(NetlinkMessage message) {
    return message.type() >= RTM_NEWRULE
        ? RoutingRules.isOperators(message)
        : message
            .attributes(IFADDRMSG_BYTES)
            .string(IFA_LABEL, "")
            .equals(DeviceNames.DOCKER_BRIDGE);
  }

  private static boolean changesFirewall(NetlinkMessage message) {
    int type = message.type() & 0xff;
    Attributes all = message.attributes(NFGENMSG_BYTES);
    String table = all.string(TABLE, "");
    if (type == NEWGEN || Generated.isTable(table)) {
      return false;
    }
    if (type == NEWCHAIN || type == DELCHAIN) {
      return !Generated.isChain(all.string(CHAIN_NAME, ""));
    }
    if (type != NEWRULE && type != DELRULE) {
      return true;
    }
    String chain = all.string(RULE_CHAIN, "");
    return !Generated.isChain(chain)
        && !Generated.WEFT_COMMENT.matcher(text(message.payload())).find()
        && !isForOneContainer(table + " " + chain, all.nested(RULE_EXPRESSIONS).items());
  }

  /**
   * Whether a rule has the form of one that Docker writes for a container: masquerading from an
   * address to itself or, since Docker 28, dropping what comes by the wrong device.
   */
  private static boolean isForOneContainer(String chain, List<Attributes> expressions) {
    List<String> equal = new ArrayList<>();
    List<String> unequal = new ArrayList<>();
    boolean source = false;
    for (Attributes expression : expressions) {
      String name = expression.string(EXPRESSION_NAME, "");
      Attributes data = expression.nested(EXPRESSION_DATA);
      if (name.equals("payload")) {
        source |= SOURCE_OFFSETS.contains(Integer.reverseBytes(data.u32(PAYLOAD_OFFSET, 0)));
      } else if (name.equals("cmp")) {
        ByteBuffer value = data.nested(CMP_DATA).find(DATA_VALUE);
        (data.u32(CMP_OPERATOR, 0) == 0 ? equal : unequal).add(value == null ? "" : text(value));
      }
    }
    return switch (chain) {
      case "nat POSTROUTING" ->
          equal.stream()
              .anyMatch(
                  v -> v.length() >= Integer.BYTES && equal.indexOf(v) != equal.lastIndexOf(v));
      case "raw PREROUTING" ->
          !source && unequal.size() == 1 && isDockersDevice(unequal.getFirst());
      default -> false;
    };
  }

  private static boolean isDockersDevice(String name) {
    return name.matches("(?!wf)[\\w.-]+\0?");
  }

  /** The kernel sends no notifications for iptables-legacy, so its tables are compared instead. */
  private static long legacyDigest() {
    long digest = 0;
    for (LegacyTable table : LegacyTable.all()) {
      try {
        for (LegacyTable.Entry entry : table.entries()) {
          if (!isGenerated(table.name(), entry)) {
            digest = digest * 1_000_003 + Objects.hash(table, entry.chain(), entry.bytes());
          }
        }
      } catch (LibcException _) {
        return System.nanoTime(); // counts as a change
      }
    }
    return digest;
  }

  private static boolean isGenerated(String table, LegacyTable.Entry entry) {
    if (!entry.chain().isEmpty()) {
      return Generated.isChain(entry.chain());
    }
    if (Generated.WEFT_COMMENT.matcher(entry.bytes()).find()) {
      return true;
    }
    return switch (table) {
      case "nat" -> !entry.source().isEmpty() && entry.source().equals(entry.destination());
      case "raw" ->
          entry.anySource()
              && !entry.destination().isEmpty()
              && isDockersDevice(entry.exceptDevice());
      default -> false;
    };
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.ISO_8859_1.decode(bytes.duplicate().rewind()).toString();
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
    }
    synchronized (this) {
      routing.close();
      if (nftables != null) {
        nftables.close();
      }
    }
  }
}
