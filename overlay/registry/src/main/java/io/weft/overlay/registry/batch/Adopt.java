package io.weft.overlay.registry.batch;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.codec.OwnershipCodec;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import org.jspecify.annotations.Nullable;

/** Gives an owner to a resource that has none, so that this owner can prune it. */
public record Adopt(ResourceId id, String owner) implements RegistryCommand {
  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return envelope.hasAdopt()
        ? new Adopt(OwnershipCodec.resource(envelope.getAdopt()), envelope.getAdopt().getOwner())
        : null;
  }

  @Override
  public Capability requirement() {
    return switch (id.kind()) {
      case IDENTITY -> Capability.WORKLOAD_IDENTITIES;
      case DNS -> Capability.DNS_RECORDS;
      case NETWORK, SERVICE, POLICY, ROUTE -> Capability.ADOPTION;
    };
  }

  @Override
  public boolean permits(Requester from) {
    return from.isAdmin();
  }

  @Override
  public CommandResult apply(RegistryData data) {
    Refused bad = Refusals.label("manifest owner", owner);
    if (bad != null) {
      return bad;
    }
    String current = data.owners.get(id);
    if (!exists(data) || (current != null && !current.equals(owner))) {
      return new Refused(RefusalCode.CONFLICT, id + " " + Batch.describeOwner(current));
    }
    data.owners = data.owners.with(id, owner);
    return new CommandResult.Done(new CommandResult.Nothing());
  }

  private boolean exists(RegistryData data) {
    return switch (id.kind()) {
      case NETWORK -> data.networks.named(id.name()) != null;

      case ROUTE -> data.routes.containsKey(id);
      case DNS -> data.dns.containsKey(id);
      case SERVICE -> data.services.containsKey(id.name());
      case IDENTITY -> data.identities.containsKey(id.name());
      case POLICY -> {
        String[] parts = id.name().split("/", 2);
        yield parts.length == 2 && data.policies.named(parts[0], parts[1]).isPresent();
      }
    };
  }

  @Override
  public void encode(Command.Builder envelope) {
    envelope.setAdopt(OwnershipCodec.encode(id, owner));
  }

  @Override
  public void announce(CommandOutcome outcome) {
    outcome.event("resource-adopted", id.toString(), "by --owner " + owner);
  }
}
