package io.weft.node.dns.standby;

import com.google.protobuf.ByteString;
import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.dns.standby.proto.Saved;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.Parsed;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.codec.DnsCodec;
import io.weft.overlay.registry.codec.PolicyCodec;
import io.weft.overlay.registry.codec.ServiceCodec;
import io.weft.overlay.registry.codec.StateCodec;
import io.weft.overlay.registry.proto.DnsRecords;
import io.weft.overlay.registry.proto.Network;
import io.weft.overlay.registry.proto.NetworkPolicy;
import io.weft.overlay.registry.proto.Service;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PolicyDirection;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** All that a resolver needs to serve this host's endpoints. The host's own zones are left out. */
record Snapshot(DnsState state, Map<String, EngineSandbox> sandboxes) {
  private interface Decoder<P, T> {
    T decode(P proto) throws IOException, MalformedRegistryException;
  }

  Saved.State encode() {
    var out = Saved.State.newBuilder();
    Preferences names = state.preferences();
    state.clients().values().forEach(client -> out.addClients(encode(client)));
    state.networks().forEach(one -> out.addNetworks(StateCodec.network(one).toByteString()));
    state
        .endpoints()
        .byHost()
        .forEach((id, all) -> out.putEndpoints(id.hex(), encode(all.values())));
    names
        .services()
        .forEach((id, one) -> out.putServices(id, ServiceCodec.encode(one).toByteString()));
    names.tasks().forEach((service, tasks) -> out.putTasks(service, encode(tasks)));
    names.region().forEach(host -> out.addRegion(host.hex()));
    for (var custom : names.custom().entrySet()) {
      var sets = Saved.RecordSets.newBuilder();
      custom.getValue().sets().forEach(set -> sets.addItems(DnsCodec.encode(set).toByteString()));
      out.putCustom(custom.getKey(), sets.build());
    }
    for (var routes : names.routes().entrySet()) {
      List<String> subnets = routes.getValue().stream().map(IpPrefix::toString).toList();
      out.putRoutes(routes.getKey(), Saved.Subnets.newBuilder().addAllItems(subnets).build());
    }
    Optional.ofNullable(names.self()).ifPresent(self -> out.setSelf(self.hex()));
    sandboxes.forEach((netns, sandbox) -> out.putSandboxes(netns, encode(sandbox)));
    return out.build();
  }

  private static Saved.Client.Builder encode(DnsState.Client client) {
    var out = Saved.Client.newBuilder().setId(client.id()).setNetns(client.netns());
    out.setNetworkId(client.networkId()).setMac(client.mac().toString());
    if (client.egress() instanceof DnsState.Egress(LocalEndpoint local, EgressRules rules)) {
      var egress = out.getEgressBuilder().setEndpoint(encode(local.record()));
      egress.setNetworkName(local.networkName()).setNetns(local.netns()).setIfName(local.ifName());
      policiesOf(rules).forEach(one -> egress.addPolicies(PolicyCodec.encode(one).toByteString()));
    }
    return out.setDns(client.dns()).setDocker(client.docker());
  }

  private static Saved.Endpoints encode(Collection<EndpointRecord> endpoints) {
    var out = Saved.Endpoints.newBuilder();
    endpoints.forEach(endpoint -> out.addItems(encode(endpoint)));
    return out.build();
  }

  private static Saved.Endpoint.Builder encode(EndpointRecord endpoint) {
    return Saved.Endpoint.newBuilder()
        .setKey(EndpointRecord.KEY_PREFIX + endpoint.id())
        .setValue(ByteString.copyFrom(RecordCodec.encode(endpoint)));
  }

  private static Saved.Sandbox encode(EngineSandbox sandbox) {
    var out = Saved.Sandbox.newBuilder().setNetAdmin(sandbox.netAdmin());
    for (Attachment one : sandbox.attachments()) {
      var saved = out.addAttachmentsBuilder().setNetwork(one.network());
      saved.setAddress(encode(one.address())).putAllLinks(one.links()).putAllNames(one.names());
      saved.setSwarm(one.swarm()).setInternal(one.internal());
      for (Attachment.Container container : one.containers()) {
        var neighbour = saved.addContainersBuilder().addAllNames(container.names());
        container.addresses().forEach(address -> neighbour.addAddresses(encode(address)));
      }
    }
    sandbox.servers().forEach(server -> out.addServers(encode(server)));
    sandbox.resolvers().forEach(resolver -> out.addResolvers(encode(resolver)));
    return out.build();
  }

  private static ByteString encode(InetAddress address) {
    return ByteString.copyFrom(address.getAddress());
  }

  private static List<Policy> policiesOf(EgressRules egress) {
    return Stream.concat(
            egress.rules().stream().map(rule -> wrap(List.of(rule))),
            Stream.of(wrap(List.of())).filter(_ -> egress.isolated()))
        .toList();
  }

  /** Kubernetes' format expresses every rule that names neither domains nor the host. */
  private static Policy wrap(List<Policy.Rule> rules) {
    boolean kubernetes = rules.stream().noneMatch(rule -> rule.hasDomains() || rule.namesHost());
    return new Policy(
        "rule", "any", LabelSelector.ALL, Map.of(PolicyDirection.EGRESS, rules), kubernetes);
  }

  static Snapshot decode(Saved.State in) throws IOException, MalformedRegistryException {
    var clients =
        PersistentMap.index(list(in.getClientsList(), Snapshot::client), DnsState.Client::id);
    var networks = list(in.getNetworksList(), one -> StateCodec.network(Network.parseFrom(one)));
    ClusterEndpoints endpoints = ClusterEndpoints.NONE;
    for (var host : in.getEndpointsMap().entrySet()) {
      endpoints = endpoints.with(new NodeId(host.getKey()), endpoints(host.getValue()));
    }
    Map<String, CustomNames> custom = new LinkedHashMap<>();
    for (var sets : in.getCustomMap().entrySet()) {
      var all =
          list(sets.getValue().getItemsList(), set -> DnsCodec.decode(DnsRecords.parseFrom(set)));
      custom.put(sets.getKey(), new CustomNames(sets.getKey(), all));
    }
    Preferences names =
        new Preferences(
            map(in.getServicesMap(), service -> ServiceCodec.decode(Service.parseFrom(service))),
            map(in.getTasksMap(), Snapshot::endpoints),
            Set.copyOf(list(in.getRegionList(), NodeId::new)),
            custom,
            map(in.getRoutesMap(), all -> Set.copyOf(list(all.getItemsList(), IpPrefix::parse))),
            in.hasSelf() ? new NodeId(in.getSelf()) : null);
    return new Snapshot(
        new DnsState(clients, networks, endpoints, names, List.of()),
        map(in.getSandboxesMap(), Snapshot::sandbox));
  }

  private static DnsState.Client client(Saved.Client in)
      throws IOException, MalformedRegistryException {
    return new DnsState.Client(
        in.getId(),
        in.getNetns(),
        in.getNetworkId(),
        MacAddress.parse(in.getMac()),
        in.getDns(),
        in.getDocker(),
        in.hasEgress() ? egress(in.getEgress()) : null);
  }

  private static DnsState.Egress egress(Saved.Egress in)
      throws IOException, MalformedRegistryException {
    var policies =
        list(in.getPoliciesList(), one -> PolicyCodec.decode(NetworkPolicy.parseFrom(one)));
    return new DnsState.Egress(
        new LocalEndpoint(
            endpoint(in.getEndpoint()), in.getNetworkName(), in.getNetns(), in.getIfName(), true),
        EgressRules.of(policies).orElse(EgressRules.NONE));
  }

  private static List<EndpointRecord> endpoints(Saved.Endpoints in)
      throws IOException, MalformedRegistryException {
    return list(in.getItemsList(), Snapshot::endpoint);
  }

  private static EndpointRecord endpoint(Saved.Endpoint in) throws IOException {
    return switch (RecordCodec.endpoint(in.getKey(), in.getValue().toByteArray())) {
      case Parsed.Valid<EndpointRecord> valid -> valid.value();
      case Parsed.Malformed<EndpointRecord> bad -> throw new IOException(bad.cause());
    };
  }

  private static EngineSandbox sandbox(Saved.Sandbox in)
      throws IOException, MalformedRegistryException {
    Decoder<ByteString, InetAddress> ip = bytes -> InetAddress.getByAddress(bytes.toByteArray());
    Decoder<Saved.Container, Attachment.Container> container =
        one -> new Attachment.Container(one.getNamesList(), list(one.getAddressesList(), ip));
    Decoder<Saved.Attachment, Attachment> attachment =
        one ->
            new Attachment(
                one.getNetwork(),
                ip.decode(one.getAddress()),
                one.getLinksMap(),
                one.getNamesMap(),
                one.getSwarm(),
                one.getInternal(),
                list(one.getContainersList(), container));
    return new EngineSandbox(
        list(in.getAttachmentsList(), attachment),
        list(in.getServersList(), ip),
        in.getNetAdmin(),
        list(in.getResolversList(), ip));
  }

  private static <P, T> List<T> list(List<P> protos, Decoder<P, T> each)
      throws IOException, MalformedRegistryException {
    List<T> values = new ArrayList<>();
    for (P proto : protos) {
      values.add(each.decode(proto));
    }
    return values;
  }

  private static <P, T> Map<String, T> map(Map<String, P> protos, Decoder<P, T> each)
      throws IOException, MalformedRegistryException {
    Map<String, T> values = new LinkedHashMap<>();
    for (var entry : protos.entrySet()) {
      values.put(entry.getKey(), each.decode(entry.getValue()));
    }
    return values;
  }
}
