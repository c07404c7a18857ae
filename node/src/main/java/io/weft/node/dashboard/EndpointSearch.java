package io.weft.node.dashboard;

import io.weft.node.api.view.EndpointView;
import io.weft.node.dashboard.DashboardState.EndpointRow;
import io.weft.node.dashboard.DashboardState.Page;
import io.weft.node.report.Redaction;
import io.weft.node.table.HostNames;
import io.weft.node.table.Listings;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.PolicyLabels;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Searches on the agent, so that a response stays small in a cluster of any size. */
final class EndpointSearch {
  private EndpointSearch() {}

  /** The endpoints that contain every word of the search, ignoring case. */
  static Page<EndpointRow> find(List<EndpointView> endpoints, HostNames hosts, String search) {
    // A Docker container's alias has only the start of its ID.
    List<String> words =
        Stream.of(search.toLowerCase(Locale.ROOT).split("\\s+"))
            .filter(word -> !word.isEmpty())
            .map(word -> word.matches("[0-9a-f]{13,64}") ? Listings.shortId(word) : word)
            .toList();
    return Page.of(
        endpoints.stream()
            .filter(
                e -> words.isEmpty() || words.stream().allMatch(text(e, row(e, hosts))::contains))
            .sorted(Comparator.comparing(EndpointView::network).thenComparing(EndpointView::name))
            .toList(),
        e -> row(e, hosts));
  }

  /** The text that a search matches. Its labels are redacted, so that no secret can be probed. */
  private static String text(EndpointView e, EndpointRow row) {
    List<String> parts =
        new ArrayList<>(List.of(e.id(), e.name(), e.network(), e.mac(), e.host(), row.host()));
    Stream.of(row.addresses(), row.labels(), e.aliases()).forEach(parts::addAll);
    return String.join(" ", parts).toLowerCase(Locale.ROOT);
  }

  private static EndpointRow row(EndpointView e, HostNames hosts) {
    List<String> labels = new ArrayList<>();
    Stream.ofNullable(e.ingressBandwidth()).forEach(r -> labels.add("ingress-bandwidth " + r));
    Stream.ofNullable(e.egressBandwidth()).forEach(r -> labels.add("egress-bandwidth " + r));
    e.labels().forEach((key, value) -> labels.add(key + "=" + redacted(key, value)));
    return new EndpointRow(
        Listings.shortId(e.id()),
        e.name(),
        e.network(),
        Stream.concat(Stream.of(e.ip()), Stream.ofNullable(e.ip6())).toList(),
        hosts.of(e.host()),
        labels);
  }

  /**
   * Discovery labels hold headers and password hashes, and a health check's path may be a token.
   */
  private static String redacted(String key, String value) {
    return LabelGroup.isDiscovery(key.replace(PolicyLabels.IMAGE, "")) || key.endsWith(".health")
        ? Redaction.MASK
        : Redaction.label(key, value);
  }
}
