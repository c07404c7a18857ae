package io.weft.overlay.registry;

import com.google.protobuf.ByteString;
import io.weft.overlay.registry.proto.Command;
import io.weft.vxlan.ip.IpAddress;
import org.jspecify.annotations.Nullable;

/** The commands for services. */
public final class ServiceCommands {
  private ServiceCommands() {}

  /**
   * Gives a {@link Service} its address.
   *
   * @param address of the network's reserved part, or null: the lowest that is free
   */
  public record CreateService(String name, String network, @Nullable IpAddress address)
      implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isActive();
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

  /** Takes a service's name from its address, which no endpoint may have. */
  public record RemoveService(String name) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isActive();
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

  static @Nullable RegistryCommand decode(Command envelope) throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case CREATE_SERVICE -> {
        var c = envelope.getCreateService();
        yield new CreateService(
            c.getName(), c.getNetwork(), c.getIp().isEmpty() ? null : ProtoValues.ip(c.getIp()));
      }
      case REMOVE_SERVICE -> new RemoveService(envelope.getRemoveService().getName());
      default -> null;
    };
  }
}
