package io.weft.node.table;

import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.MembersView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.TunnelsView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tables of members, endpoints and tunnels, and the cell formats that others share. */
public final class Listings {
  /** How much of an identity a table shows; enough to tell nodes apart. */
  private static final int SHORT_ID_LENGTH = 12;

  private Listings() {}

  public static String shortId(String id) {
    return id.length() <= SHORT_ID_LENGTH ? id : id.substring(0, SHORT_ID_LENGTH);
  }

  public static String labels(SortedMap<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
  }

  public static String rtt(double millis) {
    return millis < 0 ? "-" : String.format(Locale.ROOT, "%.2f ms", millis);
  }

  public static String state(MemberView m) {
    return m.degraded() != null && m.state().equals("alive") ? "degraded" : m.state();
  }

  public static String members(MembersView members) {
    Table table =
        new Table("ID", "NAME", "ADDRESS", "STATE", "INCARNATION", "RTT", "ROLE", "LABELS");
    for (MemberView m : members.members()) {
      table.row(
          shortId(m.id()),
          m.name(),
          m.address(),
          state(m),
          m.incarnation(),
          rtt(m.rttMillis()),
          m.role(),
          labels(m.labels()));
    }
    return table.format()
        + members.members().stream()
            .filter(m -> m.degraded() != null)
            .map(m -> Table.printable(m.name()) + " " + m.degraded() + "\n")
            .collect(Collectors.joining());
  }

  public static String endpoints(List<EndpointView> endpoints, UnaryOperator<String> host) {
    Table table = new Table("ID", "NAME", "NETWORK", "IP", "IP6", "MAC", "HOST", "LABELS");
    for (EndpointView e : endpoints) {
      table.row(
          shortId(e.id()),
          e.name(),
          e.network(),
          e.ip(),
          e.ip6(),
          e.mac(),
          host.apply(e.host()),
          labels(e.labels()));
    }
    return table.format();
  }

  public static String tunnels(TunnelsView answer, UnaryOperator<String> host) {
    Table table =
        new Table(
            "PEER",
            "ADDRESS",
            "DRIVER",
            "STATE",
            "MTU",
            "RTT",
            "LOSS",
            "SPI-IN",
            "SPI-OUT",
            "KEY-AGE",
            "TX",
            "RX",
            "DROPS",
            "PATH",
            "LAST-ERROR");
    for (TunnelView t : answer.tunnels()) {
      table.row(
          host.apply(t.peer()),
          t.roamedTo() == null ? t.address() : t.address() + "->" + t.roamedTo(),
          t.driver(),
          t.state(),
          t.state().equals("degraded") ? t.pathMtu() + "/" + t.mtu() : t.mtu(),
          rtt(t.rttMillis()),
          t.lossPercent() < 0 ? "-" : t.lossPercent() + "%",
          spi(t.spiIn()),
          spi(t.spiOut()),
          age(t.rekeyedAt()),
          t.txPackets(),
          t.rxPackets(),
          t.replayDrops() + t.authDrops(),
          path(t),
          t.lastError());
    }
    SortedMap<String, String> drops = new TreeMap<>();
    answer.drops().forEach((cause, count) -> drops.put(cause, count.toString()));
    drops.remove("not_overlay"); // the kernel's own chatter on the encryptor's device
    return table.format() + (drops.isEmpty() ? "" : "dropped here: " + labels(drops) + "\n");
  }

  private static String path(TunnelView tunnel) {
    return tunnel.via().isEmpty()
        ? tunnel.path()
        : (tunnel.overTls() ? "relay+tls:" : "relay:") + String.join(",", tunnel.via());
  }

  private static String age(@Nullable String since) {
    return since == null
        ? "-"
        : Math.max(0, Duration.between(Instant.parse(since), Instant.now()).toSeconds()) + "s";
  }

  private static String spi(long spi) {
    return spi == 0 ? "-" : String.format(Locale.ROOT, "%08x", spi);
  }
}
