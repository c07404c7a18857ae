package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.cli.networks.NetworksCommand;
import io.weft.node.table.HostNames;
import io.weft.node.table.Listings;
import io.weft.node.table.Table;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Samples the agent for {@code weft top}, and formats its pages. */
final class TopModel {
  enum Page {
    HOSTS,
    ENDPOINTS,
    NETWORKS,
    EVENTS,
    LOSS
  }

  record Row(
      MemberView member,
      @Nullable TunnelView tunnel,
      long txBytesPerSecond,
      long rxBytesPerSecond) {
    boolean healthy() {
      return member.state().equals("alive") && (tunnel == null || tunnel.state().equals("up"));
    }
  }

  record Sample(StatusView status, List<Row> hosts, List<ContainerRates.Row> containers) {}

  private static final int MAX_WARNINGS = 3;
  private static final List<String> UNITS = List.of("bit/s", "kbit/s", "Mbit/s", "Gbit/s");

  private final ApiClient client;
  private final ContainerRates containers;
  private Map<String, TunnelView> previous = Map.of();
  private long previousNanos;

  TopModel(ApiClient client) {
    this.client = client;
    containers = new ContainerRates(client);
  }

  /**
   * Takes a sample. Rates are averages since the previous sample.
   *
   * @param withContainers whether the agent is to read every container's counters
   */
  Sample sample(boolean withContainers) {
    Map<String, TunnelView> tunnels = new HashMap<>();
    client.tunnels().tunnels().forEach(tunnel -> tunnels.put(tunnel.peer(), tunnel));
    long now = System.nanoTime();
    double seconds = (now - previousNanos) / 1e9;
    List<Row> rows = new ArrayList<>();
    for (MemberView member : client.members().members()) {
      TunnelView tunnel = tunnels.get(member.id());
      TunnelView before = previous.get(member.id());
      if (!member.state().equals("left")) {
        rows.add(
            tunnel == null || before == null
                ? new Row(member, tunnel, 0, 0)
                : new Row(
                    member,
                    tunnel,
                    perSecond(tunnel.txBytes() - before.txBytes(), seconds),
                    perSecond(tunnel.rxBytes() - before.rxBytes(), seconds)));
      }
    }
    previous = tunnels;
    previousNanos = now;
    return new Sample(
        client.status(), rows, withContainers ? containers.sample() : containers.skip());
  }

  /**
   * Converts a counter's increase to a rate. The increase can be negative, since counters restart
   * with the agent.
   */
  private static long perSecond(long bytes, double seconds) {
    return Math.round(Math.max(0, bytes) / seconds);
  }

  static List<String> header(Sample sample) {
    StatusView status = sample.status();
    List<String> tunnels =
        sample.hosts().stream()
            .flatMap(row -> Stream.ofNullable(row.tunnel()))
            .map(TunnelView::state)
            .toList();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s in cluster %s, %s driver, %s"
            .formatted(
                status.name(),
                status.cluster(),
                status.driver(),
                status.stale() ? "NO QUORUM" : "registry " + status.raftRole()));
    lines.add(
        "hosts %d/%d alive, tunnels %d/%d up, tx %s, rx %s"
            .formatted(
                status.alive(),
                status.members(),
                Collections.frequency(tunnels, "up"),
                tunnels.size(),
                rate(sample.hosts().stream().mapToLong(Row::txBytesPerSecond).sum()),
                rate(sample.hosts().stream().mapToLong(Row::rxBytesPerSecond).sum())));
    status.warnings().stream()
        .limit(MAX_WARNINGS)
        .forEach(warning -> lines.add(warning.level() + ": " + warning.message()));
    if (status.warnings().size() > MAX_WARNINGS) {
      lines.add("more warnings: see 'weft status'");
    }
    return lines.stream().map(Table::printable).toList();
  }

  /**
   * A header line and rows. Only the visible page is fetched, as a cluster may have many endpoints.
   */
  String table(Page page, Sample sample, boolean byTraffic) {
    return switch (page) {
      case HOSTS -> hosts(sample.hosts(), byTraffic);
      case ENDPOINTS -> {
        HostNames names = new HostNames(sample.hosts().stream().map(Row::member).toList());
        Table table = new Table("NAME", "NETWORK", "IP", "HOST", "LABELS");
        client
            .endpoints()
            .endpoints()
            .forEach(e ->
                table.row(
                    e.name(),
                    e.network(),
                    e.ip(),
                    names.of(e.host()),
                    Listings.labels(e.labels())));
        yield table.format();
      }
      case LOSS -> ContainerRates.table(sample.containers());
      case NETWORKS -> NetworksCommand.table(client.local().networks().networks());
      case EVENTS -> {
        Table table = new Table("UTC", "TYPE", "SUBJECT", "CAUSE");
        client
            .events(0)
            .events()
            .reversed()
            .forEach(e ->
                table.row(
                    "%tT".formatted(Instant.parse(e.time()).atZone(ZoneOffset.UTC)),
                    e.type(),
                    e.subject(),
                    e.cause()));
        yield table.format();
      }
    };
  }

  private static String hosts(List<Row> rows, boolean byTraffic) {
    Comparator<Row> order =
        Comparator.comparing(Row::healthy)
            .thenComparingLong(
                row -> byTraffic ? -row.txBytesPerSecond() - row.rxBytesPerSecond() : 0)
            .thenComparing(row -> row.member().name());
    Table table = new Table("HOST", "STATE", "TUNNEL", "RTT", "LOSS", "TX", "RX", "PROBLEM");
    for (Row row : rows.stream().sorted(order).toList()) {
      MemberView host = row.member();
      TunnelView tunnel = row.tunnel();
      if (tunnel == null) {
        table.row(host.name(), host.state(), null, null, null, null, null, null);
      } else {
        table.row(
            host.name(),
            host.state(),
            tunnel.state(),
            Listings.rtt(tunnel.rttMillis()),
            tunnel.lossPercent() < 0 ? null : tunnel.lossPercent() + "%",
            "%-12s".formatted(rate(row.txBytesPerSecond())),
            "%-12s".formatted(rate(row.rxBytesPerSecond())),
            tunnel.lastError());
      }
    }
    return table.format();
  }

  private static String rate(long bytesPerSecond) {
    double value = bytesPerSecond * 8.0;
    int unit = 0;
    for (; value >= 1000 && unit < UNITS.size() - 1; unit++) {
      value /= 1000;
    }
    return String.format(Locale.ROOT, unit == 0 ? "%.0f %s" : "%.1f %s", value, UNITS.get(unit));
  }
}
