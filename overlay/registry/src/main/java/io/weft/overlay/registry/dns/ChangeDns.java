package io.weft.overlay.registry.dns;

import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.codec.DnsCodec;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.overlay.registry.state.Savepoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes one record set. The state machine merges the values, rather than the client, so that
 * concurrent changes to a name do not overwrite each other.
 */
public record ChangeDns(Action action, DnsRecordSet records) implements RegistryCommand {
  /** What happens to the given values. Without values, {@code REMOVE} removes the whole set. */
  public enum Action {
    ADD,
    SET,
    REMOVE
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case ADD_DNS -> new ChangeDns(Action.ADD, DnsCodec.decode(envelope.getAddDns()));
      case SET_DNS -> new ChangeDns(Action.SET, DnsCodec.decode(envelope.getSetDns()));
      case REMOVE_DNS -> new ChangeDns(Action.REMOVE, DnsCodec.decode(envelope.getRemoveDns()));
      default -> null;
    };
  }

  @Override
  public Capability requirement() {
    return records.requirement();
  }

  @Override
  public boolean permits(Requester from) {
    return from.isAdmin();
  }

  @Override
  public CommandResult apply(RegistryData data) {
    var before = data.dns;
    Savepoint savepoint = new Savepoint(data);
    CommandResult result = applyAsStep(data);
    CommandResult loop = AliasLoops.check(before, data, List.of(this));
    if (loop == null) {
      return result;
    }
    savepoint.restore();
    return loop;
  }

  /** Applies the change without checking for loops, which a batch's later steps may break. */
  public CommandResult applyAsStep(RegistryData data) {
    return action == Action.REMOVE
        ? DnsRules.remove(data, records)
        : DnsRules.put(data, records, action == Action.ADD);
  }

  @Override
  public void encode(Command.Builder envelope) {
    switch (action) {
      case ADD -> envelope.setAddDns(DnsCodec.encode(records));
      case SET -> envelope.setSetDns(DnsCodec.encode(records));
      case REMOVE -> envelope.setRemoveDns(DnsCodec.encode(records));
    }
  }

  @Override
  public void announce(CommandOutcome outcome) {
    String id = records.id().name();
    // TXT values are long and often hold verification tokens, so they stay out of the logs.
    boolean listed = records.type() != DnsRecordSet.Type.TXT && !records.values().isEmpty();
    String cause = listed ? String.join(", ", records.values()) : "by request";
    switch (action) {
      case ADD -> outcome.event("dns-record-added", id, cause);
      case SET -> outcome.event("dns-record-set", id, cause);
      case REMOVE -> outcome.event("dns-record-removed", id, cause);
    }
  }
}
