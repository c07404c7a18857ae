package io.weft.node.dns.standby;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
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
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.codec.DnsCodec;
import io.weft.overlay.registry.codec.PolicyCodec;
import io.weft.overlay.registry.codec.ServiceCodec;
import io.weft.overlay.registry.codec.StateCodec;
import io.weft.overlay.registry.proto.DnsRecords;
import io.weft.overlay.registry.proto.NetworkPolicy;
import io.weft.overlay.registry.proto.Service;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PolicyDirection;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** All that a resolver needs to serve this host's endpoints. The host's own zones are left out. */
record Snapshot(DnsState state, Map<String, EngineSandbox> sandboxes) {
  void write(Fields.Writer out) throws IOException {
    out.list(state.clients().values(), client -> write(out, client));
    out.list(state.networks(), network -> out.bytes(StateCodec.network(network).toByteArray()));
    out.list(
        state.endpoints().byHost().entrySet(),
        host -> {
          out.text(host.getKey().hex());
          out.list(host.getValue().values(), endpoint -> write(out, endpoint));
        });
    Preferences names = state.preferences();
    out.map(names.services(), service -> out.bytes(ServiceCodec.encode(service).toByteArray()));
    out.map(names.tasks(), tasks -> out.list(tasks, task -> write(out, task)));
    out.list(names.region(), host -> out.text(host.hex()));
    out.map(
        names.custom(),
        custom -> out.list(custom.sets(), set -> out.bytes(DnsCodec.encode(set).toByteArray())));
    out.map(names.routes(), routes -> out.list(routes, route -> out.text(route.toString())));
    out.list(Optional.ofNullable(names.self()).stream().toList(), self -> out.text(self.hex()));
    out.map(sandboxes, sandbox -> write(out, sandbox));
  }

  static Snapshot read(Fields.Reader in) throws IOException, MalformedRegistryException {
    var clients = PersistentMap.index(in.list(() -> client(in)), DnsState.Client::id);
    List<Network> networks =
        in.list(
            () -> StateCodec.network(io.weft.overlay.registry.proto.Network.parseFrom(in.bytes())));
    ClusterEndpoints endpoints = ClusterEndpoints.NONE;
    for (var host : in.map(_ -> in.list(() -> endpoint(in))).entrySet()) {
      endpoints = endpoints.with(new NodeId(host.getKey()), host.getValue());
    }
    Preferences names =
        new Preferences(
            in.map(_ -> ServiceCodec.decode(Service.parseFrom(in.bytes()))),
            in.map(_ -> in.list(() -> endpoint(in))),
            Set.copyOf(in.list(() -> new NodeId(in.text()))),
            in.map(
                network ->
                    new CustomNames(
                        network, in.list(() -> DnsCodec.decode(DnsRecords.parseFrom(in.bytes()))))),
            in.map(_ -> Set.copyOf(in.list(() -> IpPrefix.parse(in.text())))),
            in.list(() -> new NodeId(in.text())).stream().findFirst().orElse(null));
    return new Snapshot(
        new DnsState(clients, networks, endpoints, names, List.of()), in.map(_ -> sandbox(in)));
  }

  private static void write(Fields.Writer out, DnsState.Client client) throws IOException {
    out.text(client.id()).text(client.netns()).text(client.networkId());
    out.text(client.mac().toString()).flag(client.dns()).flag(client.docker());
    out.list(
        Optional.ofNullable(client.egress()).stream().toList(),
        egress -> {
          LocalEndpoint endpoint = egress.endpoint();
          write(out, endpoint.record());
          out.text(endpoint.networkName()).text(endpoint.netns()).text(endpoint.ifName());
          out.list(
              policiesOf(egress.rules()),
              policy -> out.bytes(PolicyCodec.encode(policy).toByteArray()));
        });
  }

  private static DnsState.Client client(Fields.Reader in)
      throws IOException, MalformedRegistryException {
    return new DnsState.Client(
        in.text(),
        in.text(),
        in.text(),
        MacAddress.parse(in.text()),
        in.flag(),
        in.flag(),
        in.list(() -> egress(in)).stream().findFirst().orElse(null));
  }

  private static DnsState.Egress egress(Fields.Reader in)
      throws IOException, MalformedRegistryException {
    return new DnsState.Egress(
        new LocalEndpoint(endpoint(in), in.text(), in.text(), in.text(), true),
        EgressRules.of(in.list(() -> PolicyCodec.decode(NetworkPolicy.parseFrom(in.bytes()))))
            .orElse(EgressRules.NONE));
  }

  private static List<Policy> policiesOf(EgressRules egress) {
    return Stream.concat(
            egress.rules().stream().map(rule -> wrap(List.of(rule))),
            Stream.of(wrap(List.of()).withRestrictDns(egress.limitsNames())))
        .toList();
  }

  /** Kubernetes' format expresses every rule that has no domains. */
  private static Policy wrap(List<Policy.Rule> rules) {
    boolean kubernetes = rules.stream().noneMatch(Policy.Rule::hasDomains);
    return new Policy(
        "rule", "any", LabelSelector.ALL, Map.of(PolicyDirection.EGRESS, rules), kubernetes);
  }

  private static void write(Fields.Writer out, EndpointRecord endpoint) throws IOException {
    out.text(EndpointRecord.KEY_PREFIX + endpoint.id()).bytes(RecordCodec.encode(endpoint));
  }

  private static EndpointRecord endpoint(Fields.Reader in) throws IOException {
    return switch (RecordCodec.endpoint(in.text(), in.bytes())) {
      case Parsed.Valid<EndpointRecord> valid -> valid.value();
      case Parsed.Malformed<EndpointRecord> bad -> throw new IOException(bad.cause());
    };
  }

  private static void write(Fields.Writer out, EngineSandbox sandbox) throws IOException {
    out.list(
        sandbox.attachments(),
        one -> {
          out.text(one.network()).bytes(one.address().getAddress());
          out.map(one.links(), out::text);
          out.map(one.names(), out::text);
          out.flag(one.swarm()).flag(one.internal());
          out.list(
              one.containers(),
              container -> {
                out.list(container.names(), out::text);
                out.list(container.addresses(), address -> out.bytes(address.getAddress()));
              });
        });
    out.list(sandbox.servers(), server -> out.bytes(server.getAddress()));
    out.flag(sandbox.netAdmin());
  }

  private static EngineSandbox sandbox(Fields.Reader in)
      throws IOException, MalformedRegistryException {
    Fields.Source<InetAddress> address = () -> InetAddress.getByAddress(in.bytes());
    return new EngineSandbox(
        in.list(
            () ->
                new Attachment(
                    in.text(),
                    address.read(),
                    in.map(_ -> in.text()),
                    in.map(_ -> in.text()),
                    in.flag(),
                    in.flag(),
                    in.list(() -> new Attachment.Container(in.list(in::text), in.list(address))))),
        in.list(address),
        in.flag());
  }
}
