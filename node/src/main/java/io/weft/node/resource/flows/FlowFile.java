package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowSample.Arrival;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.Json;
import io.weft.overlay.policy.Party;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.Parsed;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.Network;
import io.weft.security.files.SecretFiles;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link FlowHistory} across restarts. Losing it only makes suggestions incomplete, and
 * they then say so.
 */
final class FlowFile {
  private static final Logger LOG = LoggerFactory.getLogger(FlowFile.class);

  /** {@code endpoint} is an index into the file's records, or -1. */
  record End(String address, int endpoint, @Nullable String domain, Party.Role role) {}

  record Flow(
      String network,
      End from,
      End to,
      int protocol,
      @Nullable String port,
      boolean published,
      List<Flow> siblings,
      Arrival arrival) {}

  record Row(Flow flow, boolean wouldDeny, long millis) {}

  record Gap(FlowHistory.Gap gap, String network, long millis) {}

  /**
   * {@code networks} has the ID of each name, and {@code endpoints} the records in Base64, each
   * after its key.
   */
  record Content(
      long savedMillis,
      Map<String, String> networks,
      List<List<String>> endpoints,
      List<Row> rows,
      List<Gap> gaps) {}

  private final Path file;
  private final FlowHistory history;
  private long savedChanges;

  FlowFile(Path file, FlowHistory history) {
    this.file = file;
    this.history = history;
  }

  /** Writes the history if it has changed, or if {@code always}. */
  synchronized void save(List<Network> networks, boolean always) {
    long changes = history.changes();
    if (changes == savedChanges && !(always && changes > 0)) {
      return;
    }
    Map<EndpointRecord, Integer> indexes = new LinkedHashMap<>();
    List<Row> rows =
        history.passedFlows().stream()
            .map(entry ->
                new Row(
                    flow(entry.seen().connection(), indexes),
                    entry.wouldDeny(),
                    entry.seen().millis()))
            .toList();
    Content content =
        new Content(
            System.currentTimeMillis(),
            networks.stream().collect(Collectors.toMap(Network::name, Network::id)),
            indexes.keySet().stream()
                .map(e ->
                    List.of(e.key(), Base64.getEncoder().encodeToString(RecordCodec.encode(e))))
                .toList(),
            rows,
            history.losses().entrySet().stream()
                .map(loss -> new Gap(loss.getKey().gap(), loss.getKey().network(), loss.getValue()))
                .toList());
    try {
      SecretFiles.write(file, Json.bytes(content));
      savedChanges = changes;
    } catch (IOException e) {
      LOG.warn("event=flows-not-saved cause=\"{}\"", e.getMessage());
    }
  }

  private static Flow flow(Connection flow, Map<EndpointRecord, Integer> indexes) {
    Function<Party, End> end =
        party ->
            new End(
                party.address().toString(),
                party.endpoint() == null
                    ? -1
                    : indexes.computeIfAbsent(party.endpoint(), _ -> indexes.size()),
                party.domain(),
                party.role());
    return new Flow(
        flow.network(),
        end.apply(flow.from()),
        end.apply(flow.to()),
        flow.protocol(),
        flow.port() == null ? null : flow.port().toString(),
        flow.published(),
        flow.siblings().stream().map(sibling -> flow(sibling.among(List.of()), indexes)).toList(),
        flow.arrival());
  }

  /**
   * Adds the saved flows of the networks that still exist, and returns when they were saved; 0 if
   * they were not.
   */
  synchronized long load(List<Network> networks) {
    if (!Files.exists(file)) {
      return 0;
    }
    try {
      Content content = Json.answer(Files.readAllBytes(file), Content.class);
      Set<String> kept =
          networks.stream()
              .filter(n -> n.id().equals(content.networks().get(n.name())))
              .map(Network::name)
              .collect(Collectors.toSet());
      List<EndpointRecord> endpoints =
          content.endpoints().stream()
              .map(pair ->
                  RecordCodec.endpoint(pair.getFirst(), Base64.getDecoder().decode(pair.getLast())))
              .map(parsed ->
                  parsed instanceof Parsed.Valid<EndpointRecord>(var endpoint) ? endpoint : null)
              .map(Objects::requireNonNull)
              .toList();
      content.rows().stream()
          .filter(row -> kept.contains(row.flow().network()))
          .forEach(row ->
              history.add(connection(row.flow(), endpoints), true, row.wouldDeny(), row.millis()));
      content.gaps().stream()
          .filter(
              gap -> kept.contains(gap.network()) || gap.network().equals(FlowHistory.ALL_NETWORKS))
          .forEach(gap -> history.missed(gap.gap(), gap.network(), gap.millis()));
      return content.savedMillis();
    } catch (IOException | RuntimeException e) {
      LOG.warn("event=flows-not-restored cause=\"{}\"", e.getMessage());
      return 0;
    }
  }

  private static Connection connection(Flow flow, List<EndpointRecord> endpoints) {
    Function<End, Party> party =
        end ->
            new Party(
                IpAddress.parse(end.address()),
                end.endpoint() < 0 ? null : endpoints.get(end.endpoint()),
                end.domain(),
                end.role());
    return new Connection(
        flow.network(),
        party.apply(flow.from()),
        party.apply(flow.to()),
        flow.protocol(),
        flow.port() == null ? null : PortRange.parse(flow.port()),
        flow.published(),
        flow.siblings().stream().map(sibling -> connection(sibling, endpoints)).toList(),
        flow.arrival());
  }
}
