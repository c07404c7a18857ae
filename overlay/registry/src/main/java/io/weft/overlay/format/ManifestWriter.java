package io.weft.overlay.format;

import io.weft.collect.Cancellation;
import io.weft.overlay.input.Durations;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes the YAML that {@link Manifest} reads, without defaults. */
public final class ManifestWriter {
  private final StringBuilder text = new StringBuilder();

  private ManifestWriter() {}

  public static String file(List<Resource> resources) {
    StringBuilder file = new StringBuilder();
    for (ResourceId.Kind kind : ResourceId.Kind.values()) {
      List<Resource> section = resources.stream().filter(r -> r.id().kind() == kind).toList();
      if ((kind == ResourceId.Kind.DNS || kind == ResourceId.Kind.IDENTITY) && section.isEmpty()) {
        continue; // few clusters have any
      }
      String key =
          switch (kind) {
            case POLICY -> "policies";
            case DNS -> "dns";
            case IDENTITY -> "identities";
            case NETWORK, SERVICE, ROUTE -> kind.text() + "s";
          };
      file.append(key).append(section.isEmpty() ? ": []\n" : ":\n");
      section.forEach(
          resource -> file.append("  - ").append(item(resource).indent(4).stripLeading()));
    }
    return file.toString();
  }

  /** A resource as YAML; empty for null. */
  public static String item(@Nullable Resource resource) {
    Cancellation.check();
    ManifestWriter writer = new ManifestWriter();
    switch (resource) {
      case null -> {}
      case Resource.OfNetwork network -> writer.network(network.settings(), network.stated());
      case Resource.OfService service -> writer.service(service.settings());
      case Resource.OfPolicy policy -> writer.text.append(PolicyWriter.write(policy.policy()));
      case Resource.OfRoute route -> writer.route(route.route());
      case Resource.OfIdentity identity -> writer.identity(identity.identity());
      case Resource.OfDns dns -> writer.dns(dns.records());
    }
    return writer.text.toString();
  }

  private void network(CreateNetwork network, NetworkSettings stated) {
    put("name", network.name());
    put("subnet", network.subnet());
    put("subnet6", network.subnet6());
    // In another cluster, an automatic VNI may be taken or quarantined.
    if (!RegistryLimits.isAutomaticVni(network.vni())) {
      put("vni", network.vni(), 0);
    }
    put("mtu", network.mtu(), 0, RegistryLimits.DEFAULT_MTU);
    put("host-block", network.hostBlockLength(), 0);
    put("reserve", network.reserved());
    put("ip-range", network.ranges().range());
    put("ip-range6", network.ranges().range6());
    put("aux-addresses", network.ranges().auxiliaryTexts(false), Map.of());
    put("aux-addresses6", network.ranges().auxiliaryTexts(true), Map.of());
    put("kind", network.kind().text(), NetworkKind.OVERLAY.text());
    put("compose-key", network.composeKey(), "");
    for (NetworkSetting<?> setting : NetworkSetting.OPTIONS) {
      if (setting.byDefault() != null && stated.states(setting)) {
        put(
            setting.name(),
            stated.get(setting) instanceof Boolean flag ? flag : stated.text(setting),
            false);
      }
    }
    // Another cluster may have another default.
    if (network.dockerInterfaces() != null && network.kind() != NetworkKind.POOL) {
      put(NetworkSetting.DOCKER_INTERFACES.name(), network.dockerInterfaces().text());
    }
  }

  private void service(CreateService service) {
    put("name", service.name());
    put("network", service.network());
    put("ip", service.address());
    ServiceSpec spec = service.spec();
    if (spec != null) {
      put("select", spec.selector().labels());
      ServiceOptions.format(spec)
          .forEach((key, value) ->
              put(
                  key,
                  switch (key) {
                    case "ports", "publish" -> ServiceOptions.items(value);
                    case "preserve-client" -> spec.preserveClient();
                    case "max-connections" -> spec.maxConnections();
                    case "max-fails" -> spec.health().maxFails();
                    default -> value;
                  }));
    }
  }

  private void route(DeclaredRoute route) {
    put("network", route.network());
    put("subnet", route.subnet());
    put("host", route.host());
    put("metric", route.metric(), DeclaredRoute.DEFAULT_METRIC);
    put("masquerade", route.masquerade(), true);
  }

  private void dns(DnsRecordSet set) {
    put("network", set.network());
    put("name", set.name());
    put("type", set.type());
    put("values", set.values());
  }

  private void identity(WorkloadIdentity identity) {
    put("name", identity.name());
    put("network", identity.network());
    put("select", identity.selector().labels());
    put("hosts", identity.hosts());
    put(
        "lifetime",
        Durations.format(identity.lifetimeMillis()),
        Durations.format(WorkloadIdentity.DEFAULT_LIFETIME_MILLIS));
    put("files", identity.files());
  }

  private void put(String key, @Nullable Object value, Object... defaults) {
    if (value != null && !List.of(defaults).contains(value)) {
      text.append(key).append(": ").append(flow(value)).append('\n');
    }
  }

  private static String flow(Object value) {
    return switch (value) {
      case Integer _, Boolean _ -> value.toString();
      case List<?> list ->
          list.stream().map(ManifestWriter::flow).collect(Collectors.joining(", ", "[", "]"));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> flow(entry.getKey()) + ": " + flow(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      default -> NetworkPolicyWriter.scalar(value.toString());
    };
  }
}
