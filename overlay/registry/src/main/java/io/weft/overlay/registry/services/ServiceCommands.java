package io.weft.overlay.registry.services;

import com.google.protobuf.ByteString;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.codec.ServiceCodec;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands for services. */
public final class ServiceCommands {

  private ServiceCommands() {}

  /**
   * Gives a {@link Service} its address.
   *
   * @param address null to choose one
   * @param spec null for a reserved address without load balancing
   */
  public record CreateService(
      String name, String network, @Nullable IpAddress address, @Nullable ServiceSpec spec)
      implements RegistryCommand {
    public CreateService(String name, String network, @Nullable IpAddress address) {
      this(name, network, address, null);
    }

    @Override
    public Capability requirement() {
      if (spec == null) {
        return Capability.BASIC;
      }
      if (spec.maxConnections() > 0) {
        return Capability.CONNECTION_LIMITS;
      }
      if (spec.split() != null) {
        return Capability.SERVICE_SPLITS;
      }
      if (spec.preserveClient()) {
        return Capability.PRESERVE_CLIENT;
      }
      return spec.ports().stream().allMatch(ServicePort::isPlain)
          ? Capability.BALANCING
          : Capability.PUBLISH_OPTIONS;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return ServiceRules.create(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getCreateServiceBuilder()
          .setName(name)
          .setNetwork(network)
          .setIp(address == null ? ByteString.EMPTY : ProtoValues.ip(address));
      if (spec != null) {
        envelope.getCreateServiceBuilder().setSpec(ServiceCodec.encode(spec));
      }
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("service-created", name, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft service ls'; it is safe to retry";
    }
  }

  /** Changes a load-balanced service. Its addresses and backend settings stay. */
  public record UpdateService(String name, ServiceSpec spec) implements RegistryCommand {
    @Override
    public Capability requirement() {
      if (spec.maxConnections() > 0) {
        return Capability.CONNECTION_LIMITS;
      }
      return spec.split() == null ? Capability.SERVICE_UPDATES : Capability.SERVICE_SPLITS;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return BalancerRules.update(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getUpdateServiceBuilder().setName(name).setSpec(ServiceCodec.encode(spec));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("service-updated", name, "by request");
    }
  }

  /** Removes a service; no endpoint may hold its address. */
  public record RemoveService(String name) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return ServiceRules.remove(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getRemoveServiceBuilder().setName(name);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("service-removed", name, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft service ls'; it is safe to retry";
    }
  }

  /**
   * Drains, restores or reweights a backend.
   *
   * @param forget endpoints that no longer exist, which the registry cannot know
   */
  public record SetBackend(String service, BackendSetting setting, List<String> forget)
      implements RegistryCommand {
    @Override
    public Capability requirement() {
      return Capability.BALANCING;
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return BalancerRules.setBackend(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getSetBackendBuilder()
          .setService(service)
          .setSetting(ServiceCodec.encode(setting))
          .addAllForget(forget);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event(
          "service-updated",
          service,
          "backend %s is %s%s"
              .formatted(
                  setting.endpointId(),
                  setting.drained() ? "drained" : "enabled",
                  setting.weight() == 0 ? "" : ", with weight " + setting.weight()));
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft service backends'; it is safe to retry";
    }
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case CREATE_SERVICE -> {
        var c = envelope.getCreateService();
        yield new CreateService(
            c.getName(),
            c.getNetwork(),
            c.getIp().isEmpty() ? null : ProtoValues.ip(c.getIp()),
            c.hasSpec() ? ServiceCodec.decode(c.getSpec()) : null);
      }
      case SET_BACKEND -> {
        var c = envelope.getSetBackend();
        yield new SetBackend(
            c.getService(), ServiceCodec.decode(c.getSetting()), List.copyOf(c.getForgetList()));
      }
      case UPDATE_SERVICE ->
          new UpdateService(
              envelope.getUpdateService().getName(),
              ServiceCodec.decode(envelope.getUpdateService().getSpec()));
      case REMOVE_SERVICE -> new RemoveService(envelope.getRemoveService().getName());
      default -> null;
    };
  }
}
