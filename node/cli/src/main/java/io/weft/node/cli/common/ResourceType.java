package io.weft.node.cli.common;

import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.IdentityView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PeerView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.RouteView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.VoterView;
import java.util.List;
import java.util.Locale;

/** The collections that the CLI can list, filter and inspect. Fields are named as in JSON. */
public enum ResourceType {
  MEMBER("members", MemberView.class, "id", "host2", "name", "id"),
  PEER("peers", PeerView.class, "id", "host2", "id"),
  VOTER("voters", VoterView.class, "id", "host2", "id"),
  TUNNEL("tunnels", TunnelView.class, "peer", "host2", "peer", "address"),
  NETWORK("networks", NetworkView.class, "", "blue", "name", "id"),
  ENDPOINT("endpoints", EndpointView.class, "host", "web", "id", "name", "ip", "ip6"),
  LEASE("leases", LeaseView.class, "holder", "10.32.1.0/24", "block"),
  POLICY("policies", PolicyView.class, "", "db", "name"),
  SERVICE("services", ServiceView.class, "host", "web", "name", "ip"),
  ROUTE("routes", RouteView.class, "host", "192.168.10.0/24", "subnet"),
  RECORD("records", DnsRecordView.class, "", "blue/db.example/A", "id", "name"),
  IDENTITY("identities", IdentityView.class, "", "web", "name", "spiffeId"),
  TOKEN("tokens", TokenStatusView.class, "", "k5xw2mfqzd", "id"),
  EVENT("events", EventView.class, "", "42", "index");

  /** The last segment of the API path, and the key of the array in the response. */
  public final String plural;

  final Class<?> item;

  /** The field that holds a host ID and so also matches that host's name; empty if none does. */
  public final String hostField;

  public final String example;

  /** The fields that identify an item; {@code --quiet} prints the first. */
  @SuppressWarnings("ImmutableEnumChecker")
  public // List.of is immutable
  final List<String> keys;

  ResourceType(String plural, Class<?> item, String hostField, String example, String... keys) {
    this.plural = plural;
    this.item = item;
    this.hostField = hostField;
    this.example = example;
    this.keys = List.of(keys);
  }

  public String singular() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean isId(String field) {
    return field.equals("id") || field.equals(hostField);
  }
}
