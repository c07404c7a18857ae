package io.weft.node.datadir;

import io.weft.collect.PersistentMap;
import io.weft.linux.files.StateFiles;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.AddressRelease;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.LastGiven;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.leases.LeaseCommands.ReturnRange;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A {@link LocalState} as readable JSON. A checksum prevents a corrupt address from being taken as
 * allocated.
 */
final class LocalStateFile {
  /** Stored checksums cover the written bytes, in which an emoji is a pair of escapes. */
  static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private LocalStateFile() {}

  /** The state with only these of its endpoints. */
  static ObjectNode content(LocalState state, List<LocalEndpoint> listed) {
    ObjectNode content = JSON.createObjectNode();
    content.put("releaseAsked", state.releaseAsked());
    ArrayNode endpoints = content.putArray("endpoints");
    listed.forEach(e -> write(endpoints.addObject(), e));
    ArrayNode given = content.putArray("lastGiven");
    for (LastGiven last : state.lastGiven()) {
      given
          .addObject()
          .put("networkId", last.networkId())
          .put("ip", last.address().getHostAddress());
    }
    ArrayNode returns = content.putArray("returns");
    for (ReturnRange r : state.returns()) {
      returns
          .addObject()
          .put("host", r.host().hex())
          .put("networkId", r.networkId())
          .put("range", r.range().toString())
          .put("fence", r.fence());
    }
    return content;
  }

  /** Adds the claims and releases that changed, with null for those that ended. */
  static void writeAddressHistory(ObjectNode content, LocalState before, LocalState now) {
    ObjectNode claims = content.putObject("claims");
    now.claims()
        .diff(
            before.claims(),
            (key, _, claim) -> claims.set(key, claim == null ? JSON.nullNode() : json(claim)));
    now.releases()
        .diff(
            before.releases(),
            (key, _, release) ->
                content
                    .withObjectProperty("releases")
                    .set(key, release == null ? JSON.nullNode() : json(release)));
  }

  private static AddressRelease release(JsonNode node) {
    return new AddressRelease(
        node.path("networkId").asString(),
        IpAddress.parse(node.path("ip").asString()),
        node.path("sequence").asLong(),
        node.path("gateway").asBoolean());
  }

  private static <T> PersistentMap<String, T> patched(
      PersistentMap<String, T> before, JsonNode changes, Function<JsonNode, T> parse) {
    PersistentMap<String, T> now = before;
    for (Map.Entry<String, JsonNode> entry : changes.properties()) {
      now =
          now.with(
              entry.getKey(), entry.getValue().isNull() ? null : parse.apply(entry.getValue()));
    }
    return now;
  }

  private static ObjectNode json(AddressRelease release) {
    return JSON.createObjectNode()
        .put("networkId", release.networkId())
        .put("ip", release.address().toString())
        .put("sequence", release.sequence())
        .put("gateway", release.gateway());
  }

  private static ObjectNode json(AddressClaim claim) {
    Claimant claimant = claim.claimant();
    return JSON.createObjectNode()
        .put("networkId", claim.networkId())
        .put("ip", claim.address().toString())
        .put("sequence", claim.sequence())
        .put("runtime", claimant.runtime().name().toLowerCase(Locale.ROOT))
        .put("id", claimant.id())
        .put("name", claimant.name())
        .put("fixed", claimant.fixed())
        .put("mountId", claimant.mountId())
        .put("hostsFile", claimant.hostsFile());
  }

  private static AddressClaim claim(JsonNode node) {
    return new AddressClaim(
        node.path("networkId").asString(),
        IpAddress.parse(node.path("ip").asString()),
        new Claimant(
            Owner.Kind.valueOf(node.path("runtime").asString().toUpperCase(Locale.ROOT)),
            node.path("id").asString(),
            node.path("name").asString(),
            node.path("fixed").asBoolean(),
            node.path("mountId").asString(),
            node.path("hostsFile").asString()),
        node.path("sequence").asLong());
  }

  private static void write(ObjectNode node, LocalEndpoint endpoint) {
    EndpointRecord record = endpoint.record();
    node.put("id", record.id())
        .put("name", record.name())
        .put("networkId", record.networkId())
        .put("vni", record.vni())
        .put("mac", record.mac().toString())
        .put("fence", record.fence())
        .put("network", endpoint.networkName())
        .put("netns", endpoint.netns())
        .put("ifName", endpoint.ifName())
        .put("wired", endpoint.stage().isPublished())
        .put("stage", endpoint.stage().name())
        .put("dns", endpoint.options().dns())
        .put("defaultRoute", endpoint.options().defaultRoute());
    if (endpoint.options().ipv4Only()) {
      node.put("ipv4Only", true);
    }
    if (endpoint.options().drained()) {
      node.put("drained", true);
    }

    endpoint.options().failedChecks().forEach(check -> node.withArray("failedChecks").add(check));

    NatFamilies nat = endpoint.options().nat();
    if (!nat.equals(NatFamilies.ALL)) {
      node.put("nat4", nat.ipv4()).put("nat6", nat.ipv6());
    }
    for (PortMapping mapping : endpoint.options().portMappings()) {
      node.withArrayProperty("portMappings")
          .addObject()
          .put("protocol", mapping.protocol().name())
          .put("hostIp", Objects.toString(mapping.host().address(), ""))
          .put("hostPort", mapping.host().port())
          .put("port", mapping.port());
    }
    Owner owner = endpoint.owner();
    node.putObject("owner")
        .put("runtime", owner.runtime().name())
        .put("id", owner.id())
        .put("slot", owner.slot());
    record.aliases().forEach(node.putArray("aliases")::add);
    record.ports().stream().map(PortRange::toString).forEach(node.putArray("ports")::add);
    record.allowedAddresses().stream()
        .map(IpPrefix::toString)
        .forEach(node.putArray("allowedAddresses")::add);
    ArrayNode ips = node.putArray("ips");
    record.ips().forEach(ip -> ips.add(ip.getHostAddress()));
    ObjectNode labels = node.putObject("labels");
    record.labels().forEach(labels::put);
    if (record.gateway() != null) {
      write(node.putObject("gateway"), record.gateway());
    }
  }

  private static void write(ObjectNode node, GatewayRole role) {
    node.put("defaultRoute", role.defaultRoute())
        .put("pinned", role.pinned())
        .put("docker", role.docker())
        .put("publishes", role.publishes())
        .put("exportTable", role.exportTable());
    ArrayNode routes = node.putArray("routes");
    for (GatewayRole.Advertisement route : role.routes()) {
      routes
          .addObject()
          .put("subnet", route.subnet().toString())
          .put("metric", route.metric())
          .put("masquerade", route.masquerade())
          .put("sinceMillis", route.sinceMillis())
          .put("direct", route.direct());
    }
  }

  private static GatewayRole role(JsonNode node) {
    return new GatewayRole(
        node.path("defaultRoute").asBoolean(),
        node.path("pinned").asBoolean(),
        node.path("publishes").asBoolean(),
        node.path("routes")
            .valueStream()
            .map(route ->
                new GatewayRole.Advertisement(
                    IpPrefix.parseSubnet(route.path("subnet").asString()),
                    route.path("metric").asInt(),
                    route.path("masquerade").asBoolean(),
                    route.path("sinceMillis").asLong(),
                    route.path("direct").asBoolean()))
            .toList(),
        node.path("exportTable").asInt(),
        node.path("docker").asBoolean());
  }

  /**
   * Parses the output of {@link #write}.
   *
   * @throws IOException if it is corrupt
   */
  static LocalState read(byte[] bytes) throws IOException {
    return state(verified(parse(bytes), "state"), LocalState.NONE);
  }

  static JsonNode parse(byte[] bytes) throws IOException {
    try {
      return JSON.readTree(bytes);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  static JsonNode verified(JsonNode document, String key) throws IOException {
    JsonNode content = document.path(key);
    if (!content.isObject() || document.path("crc32c").asLong(-1) != checksum(content)) {
      throw new IOException("checksum mismatch");
    }
    return content;
  }

  static LocalState state(JsonNode content, LocalState before) throws IOException {
    try {
      List<LocalEndpoint> endpoints = new ArrayList<>();
      content.path("endpoints").forEach(node -> endpoints.add(endpoint(node)));
      List<LastGiven> given = new ArrayList<>();
      for (JsonNode node : content.path("lastGiven")) {
        InetAddress ip = InetAddress.ofLiteral(node.path("ip").asString());
        given.add(new LastGiven(node.path("networkId").asString(), ip));
      }
      return new LocalState(endpoints, given, content.path("releaseAsked").asBoolean())
          .claiming(patched(before.claims(), content.path("claims"), LocalStateFile::claim))
          .releasing(patched(before.releases(), content.path("releases"), LocalStateFile::release))
          .returning(
              content.path("returns").valueStream().map(LocalStateFile::pendingReturn).toList());
    } catch (IllegalArgumentException | JacksonException e) {
      throw new IOException("invalid field value", e);
    }
  }

  private static ReturnRange pendingReturn(JsonNode node) {
    return new ReturnRange(
        new NodeId(node.path("host").asString()),
        node.path("networkId").asString(),
        IpPrefix.parseSubnet(node.path("range").asString()),
        node.path("fence").asLong());
  }

  private static LocalEndpoint endpoint(JsonNode node) {
    List<InetAddress> ips = new ArrayList<>();
    node.path("ips").forEach(ip -> ips.add(InetAddress.ofLiteral(ip.asString())));
    TreeMap<String, String> labels = new TreeMap<>();
    node.path("labels").properties().forEach(e -> labels.put(e.getKey(), e.getValue().asString()));
    EndpointRecord record =
        new EndpointRecord(
            node.path("id").asString(),
            node.path("name").asString(),
            node.path("networkId").asString(),
            node.path("vni").asInt(),
            ips,
            MacAddress.parse(node.path("mac").asString()),
            labels,
            node.path("fence").asLong(),
            node.path("aliases").valueStream().map(JsonNode::asString).toList(),
            node.path("ports").valueStream().map(port -> PortRange.parse(port.asString())).toList(),
            node.path("allowedAddresses")
                .valueStream()
                .map(cidr -> IpPrefix.parse(cidr.asString()))
                .toList(),
            node.has("gateway") ? role(node.path("gateway")) : null);
    String network = node.path("network").asString();
    String netns = node.path("netns").asString();
    String ifName = node.path("ifName").asString();
    JsonNode owner = node.path("owner");
    if (owner.isMissingNode()) { // written by 0.1.0
      return new LocalEndpoint(record, network, netns, ifName, node.path("wired").asBoolean());
    }
    return new LocalEndpoint(
        record,
        network,
        netns,
        ifName,
        Stage.valueOf(node.path("stage").asString()),
        new Owner(
            Owner.Kind.valueOf(owner.path("runtime").asString()),
            owner.path("id").asString(),
            owner.path("slot").asString()),
        new EndpointOptions(
            node.path("dns").asBoolean(),
            node.path("defaultRoute").asBoolean(),
            record.allowedAddresses(),
            node.path("portMappings").valueStream().map(LocalStateFile::portMapping).toList(),
            node.path("ipv4Only").asBoolean(),
            new NatFamilies(node.path("nat4").asBoolean(true), node.path("nat6").asBoolean(true)),
            node.path("failedChecks").valueStream().map(JsonNode::asInt).toList(),
            node.path("drained").asBoolean()));
  }

  private static PortMapping portMapping(JsonNode node) {
    String ip = node.path("hostIp").asString();
    return new PortMapping(
        PortRange.Protocol.valueOf(node.path("protocol").asString()),
        new HostPort(ip.isEmpty() ? null : IpAddress.parse(ip), node.path("hostPort").asInt()),
        node.path("port").asInt());
  }

  /** Computes a checksum that ignores whitespace, so that the file may be reformatted. */
  static long checksum(JsonNode content) {
    ByteBuffer bytes = ByteBuffer.wrap(JSON.writeValueAsBytes(content));
    return Integer.toUnsignedLong(StateFiles.checksum(bytes));
  }
}
