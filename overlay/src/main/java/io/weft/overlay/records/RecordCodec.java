package io.weft.overlay.records;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.Parsed.Malformed;
import io.weft.overlay.records.Parsed.Valid;
import io.weft.overlay.records.proto.Endpoint;
import io.weft.overlay.records.proto.Host;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes records. Decoding never throws, since peers' records are untrusted. */
public final class RecordCodec {
  private static final Pattern ENDPOINT_ID =
      Pattern.compile(
          "[0-9a-f]{%d,%d}"
              .formatted(RecordLimits.MIN_ENDPOINT_ID_DIGITS, RecordLimits.MAX_ENDPOINT_ID_DIGITS));
  private static final int MAX_VNI = 0xff_ffff;
  private static final int MAX_PORT = 0xffff;
  private static final int MAX_MTU = 65_535;

  private RecordCodec() {}

  public static byte[] encode(EndpointRecord e) {
    return withoutLabels(e).addAllLabels(LabelSets.toProto(e.labels())).build().toByteArray();
  }

  static Endpoint.Builder withoutLabels(EndpointRecord e) {
    Endpoint.Builder proto =
        Endpoint.newBuilder()
            .setId(e.id())
            .setName(e.name())
            .setNetworkId(e.networkId())
            .setVni(e.vni())
            .setMac(ByteString.copyFrom(e.mac().octets()))
            .setFence(e.fence())
            .addAllAliases(e.aliases());
    e.ports().forEach(port -> proto.addPorts(port.toString()));
    e.allowedAddresses().forEach(prefix -> proto.addAllowedAddresses(prefix.toString()));
    e.ips().forEach(ip -> proto.addIps(ByteString.copyFrom(ip.getAddress())));
    if (e.gateway() != null) {
      proto.setGateway(e.gateway().toProto());
    }
    return proto;
  }

  public static byte[] encode(HostRecord h) {
    return Host.newBuilder()
        .setVtep(ByteString.copyFrom(h.vtep().getAddress()))
        .setEspPort(h.espPort())
        .setDriver(h.driver().text())
        .setInnerMtu(h.innerMtu())
        .setRegistryRole(h.registryRole())
        .setRegistryIndex(h.registryIndex())
        .addAllKeyEpochs(h.keys().accepted())
        .setKeyEpochUsed(h.keys().used())
        .build()
        .toByteArray();
  }

  /** Decodes an endpoint, whose ID must match the key. */
  public static Parsed<EndpointRecord> endpoint(String key, byte[] bytes) {
    return endpoint(key, bytes, _ -> null);
  }

  static Parsed<EndpointRecord> endpoint(
      String key, byte[] bytes, Function<String, @Nullable SortedMap<String, String>> labelSets) {
    if (bytes.length > LabelLimits.LARGE.recordBytes()) {
      return new Malformed<>("endpoint record too large: " + bytes.length + " bytes");
    }
    Endpoint proto;
    try {
      proto = Endpoint.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      return new Malformed<>("invalid endpoint record: " + e.getMessage());
    }
    Optional<String> bad = check(key, proto);
    if (bad.isPresent()) {
      return new Malformed<>(bad.get());
    }
    List<InetAddress> ips = new ArrayList<>();
    for (ByteString ip : proto.getIpsList()) {
      Optional<InetAddress> address = address(ip);
      if (address.isEmpty()) {
        return new Malformed<>("invalid endpoint address length: " + ip.size() + " bytes");
      }
      ips.add(address.get());
    }
    GatewayRole gateway;
    List<IpPrefix> allowed;
    try {
      gateway = proto.hasGateway() ? GatewayRole.fromProto(proto.getGateway()) : null;
      allowed =
          proto.getAllowedAddressesList().stream()
              .limit(RecordLimits.MAX_ADDRESSES)
              .map(IpPrefix::parseSubnet)
              .toList();
    } catch (IllegalArgumentException _) {
      return new Malformed<>("an endpoint's allowed address or route is not a CIDR");
    }
    SortedMap<String, String> labels =
        proto.getLabelSet().isEmpty()
            ? LabelSets.fromProto(proto.getLabelsList())
            : labelSets.apply(proto.getLabelSet());
    if (labels == null) {
      return new Malformed<>("an endpoint's label set is unknown");
    }
    return new Valid<>(
        new EndpointRecord(
            proto.getId(),
            proto.getName(),
            proto.getNetworkId(),
            proto.getVni(),
            ips,
            MacAddress.of(proto.getMac().toByteArray()),
            labels,
            proto.getFence(),
            proto.getAliasesList(),
            ports(proto),
            allowed,
            gateway));
  }

  private static List<PortRange> ports(Endpoint proto) {
    List<PortRange> ports = new ArrayList<>();
    for (String port : proto.getPortsList()) {
      try {
        ports.add(PortRange.parse(port));
      } catch (IllegalArgumentException _) {
        // A later release may know more protocols; the endpoint stays reachable.
      }
    }
    return ports;
  }

  private static Optional<String> check(String key, Endpoint proto) {
    if (!ENDPOINT_ID.matcher(proto.getId()).matches()) {
      return Optional.of("endpoint id is not hexadecimal or has an invalid length");
    }
    if (!key.equals(EndpointRecord.KEY_PREFIX + proto.getId())) {
      return Optional.of(
          "the record of endpoint " + proto.getId() + " is stored under the wrong key");
    }
    if (proto.getVni() < 1 || proto.getVni() > MAX_VNI) {
      return Optional.of("endpoint VNI out of range: " + proto.getVni());
    }
    if (proto.getMac().size() != MacAddress.BYTES
        || (proto.getMac().byteAt(0) & 1) != 0
        || proto.getMac().equals(ByteString.copyFrom(MacAddress.ZERO.octets()))) {
      return Optional.of("endpoint MAC is not a unicast address");
    }
    if (proto.getIpsCount() < 1 || proto.getIpsCount() > RecordLimits.MAX_ADDRESSES) {
      return Optional.of("invalid number of endpoint addresses: " + proto.getIpsCount());
    }

    if (proto.getName().length() > RecordLimits.MAX_TEXT
        || proto.getNetworkId().isEmpty()
        || proto.getNetworkId().length() > RecordLimits.MAX_TEXT) {
      return Optional.of("an endpoint's name or network id is missing or too long");
    }
    if (proto.getAliasesCount() > RecordLimits.MAX_ALIASES
        || proto.getPortsCount() > RecordLimits.MAX_PORTS
        || proto.getAliasesList().stream().anyMatch(a -> a.length() > RecordLimits.MAX_TEXT)) {
      return Optional.of("an endpoint's aliases or ports exceed the limits");
    }
    return LabelSets.check(proto.getLabelsList());
  }

  public static Parsed<HostRecord> host(byte[] bytes) {
    if (bytes.length > RecordLimits.MAX_RECORD_BYTES) {
      return new Malformed<>("host record too large: " + bytes.length + " bytes");
    }
    Host proto;
    try {
      proto = Host.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      return new Malformed<>("invalid host record: " + e.getMessage());
    }
    Optional<InetAddress> vtep = address(proto.getVtep());
    if (vtep.isEmpty() || vtep.get().isAnyLocalAddress() || vtep.get().isMulticastAddress()) {
      return new Malformed<>("host tunnel address is not a unicast address");
    }
    Optional<DriverKind> driver = DriverKind.of(proto.getDriver());
    if (driver.isEmpty()) {
      return new Malformed<>("host driver is not supported by this version");
    }
    if (proto.getEspPort() < 1 || proto.getEspPort() > MAX_PORT) {
      return new Malformed<>("host ESP port out of range: " + proto.getEspPort());
    }
    if (proto.getInnerMtu() < 0 || proto.getInnerMtu() > MAX_MTU) {
      return new Malformed<>("host MTU out of range: " + proto.getInnerMtu());
    }
    if (proto.getRegistryRole().length() > RecordLimits.MAX_TEXT) {
      return new Malformed<>("a host's registry role is too long");
    }
    if (proto.getKeyEpochsCount() > RecordLimits.MAX_KEY_EPOCHS) {
      return new Malformed<>("too many gossip keys in host record: " + proto.getKeyEpochsCount());
    }
    return new Valid<>(
        new HostRecord(
            vtep.get(),
            proto.getEspPort(),
            driver.get(),
            proto.getInnerMtu(),
            proto.getRegistryRole(),
            proto.getRegistryIndex(),
            new HostRecord.HeldKeys(
                new TreeSet<>(proto.getKeyEpochsList()), proto.getKeyEpochUsed())));
  }

  private static Optional<InetAddress> address(ByteString bytes) {
    try {
      return Optional.of(InetAddress.getByAddress(bytes.toByteArray()));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
