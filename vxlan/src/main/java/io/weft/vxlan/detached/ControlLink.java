package io.weft.vxlan.detached;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.AddressExpiry;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.FrameScope;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.user.DropCause;
import io.weft.vxlan.user.Encryptor.PeerStats;
import io.weft.vxlan.user.Encryptor.Report;
import io.weft.vxlan.user.FdbUpdate;
import io.weft.vxlan.user.Handover;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The protocol between an agent and its encryptor: a greeting, then requests and responses. Only
 * the greeting and handover must be compatible across builds. Keys are never sent to the agent.
 */
final class ControlLink implements AutoCloseable {

  /** Increment on any change to the greeting or handover, other than appending fields. */
  static final int HANDOVER_VERSION = 1;

  enum Request {
    /** Followed by a state. The response is an optional error message. */
    APPLY,
    REPORT,
    /** The response is the number of TAP ports per network. */
    PORTS,
    /** Followed by a VNI, a queue and an interface index. Responds like APPLY. */
    OPEN_PORT,
    /** Followed by forwarding entries, and 1 if they cover every network. Responds like APPLY. */
    UPDATE_FDB,
    /** Sent by a successor. The encryptor stops, responds and exits. */
    HAND_OVER
  }

  /**
   * The encryptor's first message.
   *
   * @param inside its descriptor of the private namespace
   */
  record Greeting(int inside, String description) {}

  record HandoverState(List<Handover> tunnels, DesiredForwarding forwarding) {}

  @FunctionalInterface
  private interface Reader<T> {
    T read() throws IOException;
  }

  @FunctionalInterface
  private interface Writer<T> {
    void write(T value) throws IOException;
  }

  private final SocketChannel channel;
  private final DataInputStream in;
  private final DataOutputStream out;

  ControlLink(SocketChannel channel) {
    this.channel = channel;
    in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
  }

  void flush() throws IOException {
    out.flush();
  }

  void writeGreeting(Greeting greeting) throws IOException {
    out.writeInt(greeting.inside());
    out.writeUTF(greeting.description());
  }

  Greeting readGreeting() throws IOException {
    return new Greeting(in.readInt(), in.readUTF());
  }

  void writeRequest(Request request) throws IOException {
    out.writeUTF(request.name());
  }

  Request readRequest() throws IOException {
    return Request.valueOf(in.readUTF());
  }

  void writeText(@Nullable String text) throws IOException {
    writeOptional(Optional.ofNullable(text), out::writeUTF);
  }

  @Nullable String readText() throws IOException {
    return readOptional(() -> in.readUTF()).orElse(null);
  }

  /** Writes a state without its networks and filters, which the encryptor does not need. */
  void writeState(DesiredState state) throws IOException {
    writeAddress(state.localVtep());
    writeList(
        state.tunnels(),
        tunnel -> {
          writeTunnel(tunnel);
          writePath(tunnel.path());
          writeScope(tunnel.scope());
        });
    out.writeBoolean(state.settled().byDefault());
    writeList(state.settled().exceptions(), this::writeAddress);
    out.writeBoolean(state.formerKeys());
    writeForwarding(state.forwarding());
    writeLimits(state.forwarding());
  }

  DesiredState readState() throws IOException {
    return new DesiredState(
        readAddress(),
        List.of(),
        readList(() -> readTunnel().withPath(readPath()).withScope(readScope())),
        new Settled(in.readBoolean(), readList(this::readAddress)),
        DesiredPolicy.NONE,
        in.readBoolean(),
        readLimits(readForwarding()),
        Optional.empty(),
        PersistentMap.empty(),
        AddressExpiry.NEVER);
  }

  void writeHandover(HandoverState state) throws IOException {
    writeList(
        state.tunnels(),
        one -> {
          writeTunnel(one.tunnel());
          out.writeLong(one.sent());
          writeList(one.received(), out::writeLong);
        });
    writeForwarding(state.forwarding());
    for (Handover one : state.tunnels()) {
      writePath(one.tunnel().path());
    }
    for (Handover one : state.tunnels()) {
      writeScope(one.tunnel().scope());
    }
  }

  HandoverState readHandover() throws IOException {
    List<Handover> atHome =
        readList(() -> new Handover(readTunnel(), in.readLong(), readList(in::readLong)));
    try {
      DesiredForwarding forwarding = readForwarding();
      List<Handover> tunnels = new ArrayList<>();
      for (Handover one : atHome) {
        tunnels.add(new Handover(one.tunnel().withPath(readPath()), one.sent(), one.received()));
      }
      return new HandoverState(withScopes(tunnels), forwarding);
    } catch (EOFException _) {
      return new HandoverState(atHome, DesiredForwarding.NONE); // a build without relays
    }
  }

  private List<Handover> withScopes(List<Handover> tunnels) throws IOException {
    in.mark(1);
    if (tunnels.isEmpty() || in.read() < 0) {
      return tunnels; // a build without workers
    }
    in.reset();
    List<Handover> scoped = new ArrayList<>();
    try {
      for (Handover one : tunnels) {
        scoped.add(new Handover(one.tunnel().withScope(readScope()), one.sent(), one.received()));
      }
    } catch (EOFException e) {
      throw new IOException("the handover ended within its scopes", e);
    }
    return scoped;
  }

  private void writeScope(@Nullable FrameScope scope) throws IOException {
    out.writeInt(scope == null ? -1 : scope.networks().size());
    for (var network :
        Objects.requireNonNullElse(scope, FrameScope.NOTHING).networks().entrySet()) {
      out.writeInt(network.getKey());
      writeList(network.getValue().macs(), mac -> out.writeLong(mac.bits()));
      writeList(
          network.getValue().prefixes(),
          prefix -> {
            writeOctets(prefix.base().toBytes());
            out.writeInt(prefix.length());
          });
    }
  }

  private @Nullable FrameScope readScope() throws IOException {
    int count = in.readInt();
    SortedMap<Integer, FrameScope.Sources> networks = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      networks.put(
          in.readInt(),
          new FrameScope.Sources(
              readList(() -> new MacAddress(in.readLong())),
              readList(() -> new IpPrefix(IpAddress.ofBytes(readOctets()), in.readInt()))));
    }
    return count < 0 ? null : new FrameScope(networks);
  }

  private void writeForwarding(DesiredForwarding forwarding) throws IOException {
    out.writeBoolean(forwarding.pathProbes());
    out.writeBoolean(forwarding.onDemand());
    writeList(
        forwarding.relays(),
        entry -> {
          writeHop(entry.from());
          out.writeInt(entry.spi());
          writeHop(entry.to());
        });
  }

  private DesiredForwarding readForwarding() throws IOException {
    return new DesiredForwarding(
        in.readBoolean(),
        in.readBoolean(),
        readList(() -> new RelayEntry(readHop(), in.readInt(), readHop())));
  }

  /**
   * Writes the relay rate limits. They are separate from the relay entries, whose format must stay
   * compatible for handovers.
   */
  private void writeLimits(DesiredForwarding forwarding) throws IOException {
    for (RelayEntry entry : forwarding.relays()) {
      writeOptional(
          entry.limit(),
          limit -> {
            out.writeUTF(limit.account());
            out.writeLong(limit.bytesPerSecond());
          });
    }
  }

  private DesiredForwarding readLimits(DesiredForwarding forwarding) throws IOException {
    List<RelayEntry> entries = new ArrayList<>();
    for (RelayEntry entry : forwarding.relays()) {
      var limit = readOptional(() -> new RelayEntry.Limit(in.readUTF(), in.readLong()));
      entries.add(new RelayEntry(entry.from(), entry.spi(), entry.to(), limit));
    }
    return new DesiredForwarding(forwarding.pathProbes(), forwarding.onDemand(), entries);
  }

  private void writePath(TunnelPath path) throws IOException {
    out.writeBoolean(path instanceof TunnelPath.Hop);
    if (path instanceof TunnelPath.Hop hop) {
      writeHop(hop);
    }
  }

  private TunnelPath readPath() throws IOException {
    return in.readBoolean() ? readHop() : TunnelPath.HOME;
  }

  private void writeHop(TunnelPath.Hop hop) throws IOException {
    out.writeBoolean(hop instanceof TunnelPath.Udp);
    switch (hop) {
      case TunnelPath.Udp udp -> writeSocketAddress(udp.address());
      case TunnelPath.Link link -> out.writeUTF(link.node());
    }
  }

  private TunnelPath.Hop readHop() throws IOException {
    return in.readBoolean()
        ? new TunnelPath.Udp(new InetSocketAddress(readAddress(), in.readInt()))
        : new TunnelPath.Link(in.readUTF());
  }

  private void writeTunnel(DesiredTunnel tunnel) throws IOException {
    writeAddress(tunnel.peer());
    out.writeInt(tunnel.udpPort());
    writeList(tunnel.inbound(), this::writeKeys);
    writeOptional(Optional.ofNullable(tunnel.outbound()), this::writeKeys);
  }

  private DesiredTunnel readTunnel() throws IOException {
    return new DesiredTunnel(
        readAddress(),
        in.readInt(),
        readList(this::readKeys),
        readOptional(this::readKeys).orElse(null));
  }

  private void writeKeys(SecurityAssociation sa) throws IOException {
    out.writeInt(sa.spi());
    writeOctets(sa.key32());
    writeOctets(sa.salt4());
  }

  private SecurityAssociation readKeys() throws IOException {
    return new SecurityAssociation(in.readInt(), readOctets(), readOctets());
  }

  void writeInts(int... values) throws IOException {
    for (int value : values) {
      out.writeInt(value);
    }
  }

  int readInt() throws IOException {
    return in.readInt();
  }

  void writeUpdates(List<FdbUpdate> updates) throws IOException {
    writeList(
        updates,
        update -> {
          out.writeInt(update.peers().size());
          for (var entry : update.peers().entrySet()) {
            out.writeLong(entry.getKey().bits());
            writeOptional(entry.getValue(), this::writeAddress);
          }
          writeInts(update.vni(), update.vxlanIndex());
          out.writeBoolean(update.replace());
        });
  }

  List<FdbUpdate> readUpdates() throws IOException {
    return readList(() -> {
      Map<MacAddress, Optional<InetAddress>> peers = new HashMap<>();
      for (int count = in.readInt(); count > 0; count--) {
        peers.put(new MacAddress(in.readLong()), readOptional(this::readAddress));
      }
      return new FdbUpdate(in.readInt(), in.readInt(), in.readBoolean(), peers);
    });
  }

  void writeReport(Report report) throws IOException {
    out.writeInt(report.peers().size());
    for (var entry : report.peers().entrySet()) {
      writeAddress(entry.getKey());
      writeStats(entry.getValue());
    }
    for (DropCause cause : DropCause.values()) {
      out.writeLong(report.drops().getOrDefault(cause, 0L));
    }
    writeText(report.failure());
  }

  Report readReport() throws IOException {
    Map<InetAddress, PeerStats> peers = new HashMap<>();
    for (int count = in.readInt(); count > 0; count--) {
      peers.put(readAddress(), readStats());
    }
    Map<DropCause, Long> drops = new EnumMap<>(DropCause.class);
    for (DropCause cause : DropCause.values()) {
      drops.put(cause, in.readLong());
    }
    return new Report(peers, drops, readText());
  }

  private void writeStats(PeerStats stats) throws IOException {
    out.writeLong(stats.txPackets());
    out.writeLong(stats.rxPackets());
    out.writeLong(stats.txBytes());
    out.writeLong(stats.rxBytes());
    out.writeLong(stats.replayDrops());
    out.writeLong(stats.authDrops());
    writeOptional(Optional.ofNullable(stats.roamedTo()), this::writeSocketAddress);
    writeText(stats.lastError());
  }

  private PeerStats readStats() throws IOException {
    return new PeerStats(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        readOptional(() -> new InetSocketAddress(readAddress(), in.readInt())).orElse(null),
        readText());
  }

  private void writeSocketAddress(InetSocketAddress address) throws IOException {
    writeAddress(address.getAddress());
    out.writeInt(address.getPort());
  }

  private void writeAddress(InetAddress address) throws IOException {
    writeOctets(address.getAddress());
  }

  private InetAddress readAddress() throws IOException {
    return InetAddress.getByAddress(readOctets());
  }

  private void writeOctets(byte[] octets) throws IOException {
    out.writeByte(octets.length);
    out.write(octets);
  }

  private byte[] readOctets() throws IOException {
    byte[] octets = new byte[in.readUnsignedByte()];
    in.readFully(octets);
    return octets;
  }

  private <T> void writeOptional(Optional<T> value, Writer<T> writer) throws IOException {
    writeList(value.stream().toList(), writer);
  }

  private <T> Optional<T> readOptional(Reader<T> reader) throws IOException {
    return readList(reader).stream().findFirst();
  }

  private <T> void writeList(List<T> values, Writer<T> writer) throws IOException {
    out.writeInt(values.size());
    for (T value : values) {
      writer.write(value);
    }
  }

  private <T> List<T> readList(Reader<T> reader) throws IOException {
    List<T> values = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      values.add(reader.read());
    }
    return values;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
