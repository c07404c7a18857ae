package io.weft.overlay.registry.codec;

import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Services in the log and in snapshots. */
public final class ServiceCodec {
  private ServiceCodec() {}

  public static io.weft.overlay.registry.proto.Service encode(Service service) {
    var proto =
        io.weft.overlay.registry.proto.Service.newBuilder()
            .setName(service.name())
            .setNetwork(service.network())
            .setIp(ProtoValues.ip(service.address()));
    Optional.ofNullable(service.address6()).map(ProtoValues::ip).ifPresent(proto::setIp6);
    if (service.isBalanced()) {
      proto.setSpec(encode(service.balancing()));
    }
    service.settings().forEach(setting -> proto.addSettings(encode(setting)));
    return proto.build();
  }

  public static io.weft.overlay.registry.proto.ServiceSpec encode(ServiceSpec spec) {
    HealthCheck health = spec.health();
    var proto =
        io.weft.overlay.registry.proto.ServiceSpec.newBuilder()
            .setSelector(spec.selector().encode())
            .setAlgorithm(spec.algorithm().label())
            .setProbe(health.probe().toString())
            .setIntervalMillis(health.intervalMillis())
            .setTimeoutMillis(health.timeoutMillis())
            .setMaxFails(health.maxFails())
            .setEjectMillis(health.ejectMillis())
            .setPreserveClient(spec.preserveClient())
            .setMaxConnections(spec.maxConnections())
            .setSplit(Objects.toString(spec.split(), ""));
    for (ServicePort port : spec.ports()) {
      var entry =
          proto
              .addPortsBuilder()
              .setUdp(port.protocol() == Protocol.UDP)
              .setPort(port.port())
              .setTarget(port.target());
      for (HostPort host : port.published()) {
        if (port.isPlain()) {
          entry.setPublished(host.port());
        } else {
          var bound = entry.addHostPortsBuilder().setPort(host.port());
          Optional.ofNullable(host.address()).map(ProtoValues::ip).ifPresent(bound::setIp);
        }
      }
    }
    return proto.build();
  }

  public static io.weft.overlay.registry.proto.BackendSetting encode(BackendSetting setting) {
    return io.weft.overlay.registry.proto.BackendSetting.newBuilder()
        .setEndpoint(setting.endpointId())
        .setWeight(setting.weight())
        .setDrained(setting.drained())
        .build();
  }

  public static Service decode(io.weft.overlay.registry.proto.Service proto)
      throws MalformedRegistryException {
    List<BackendSetting> settings = new ArrayList<>();
    for (var setting : proto.getSettingsList()) {
      settings.add(decode(setting));
    }
    return new Service(
        proto.getName(),
        proto.getNetwork(),
        ProtoValues.ip(proto.getIp()),
        proto.getIp6().isEmpty() ? null : ProtoValues.ip(proto.getIp6()),
        proto.hasSpec() ? decode(proto.getSpec()) : null,
        List.copyOf(settings));
  }

  public static ServiceSpec decode(io.weft.overlay.registry.proto.ServiceSpec proto)
      throws MalformedRegistryException {
    try {
      List<ServicePort> ports = new ArrayList<>();
      for (var port : proto.getPortsList()) {
        ports.add(decode(port));
      }
      return new ServiceSpec(
          PolicyCodec.selector(proto.getSelector()),
          ports,
          ServiceSpec.algorithm(proto.getAlgorithm()),
          new HealthCheck(
              Probe.parse(proto.getProbe(), List.of()),
              proto.getIntervalMillis(),
              proto.getTimeoutMillis(),
              proto.getMaxFails(),
              proto.getEjectMillis()),
          proto.getPreserveClient(),
          proto.getSplit().isEmpty() ? null : TrafficSplit.parse(proto.getSplit()),
          proto.getMaxConnections());
    } catch (IllegalArgumentException e) {
      throw new MalformedRegistryException("invalid service: " + e.getMessage());
    }
  }

  private static ServicePort decode(io.weft.overlay.registry.proto.ServiceSpec.Port proto)
      throws MalformedRegistryException {
    List<HostPort> published = new ArrayList<>();
    if (proto.getPublished() != 0) {
      published.add(new HostPort(null, proto.getPublished()));
    }
    for (var host : proto.getHostPortsList()) {
      published.add(
          new HostPort(
              host.getIp().isEmpty() ? null : ProtoValues.ip(host.getIp()), host.getPort()));
    }
    return new ServicePort(
        proto.getUdp() ? Protocol.UDP : Protocol.TCP,
        proto.getPort(),
        proto.getTarget(),
        published);
  }

  public static BackendSetting decode(io.weft.overlay.registry.proto.BackendSetting proto)
      throws MalformedRegistryException {
    try {
      return new BackendSetting(proto.getEndpoint(), proto.getWeight(), proto.getDrained());
    } catch (IllegalArgumentException e) {
      throw new MalformedRegistryException("invalid backend setting: " + e.getMessage());
    }
  }
}
