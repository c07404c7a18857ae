package io.weft.overlay.agent;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.endpoint.EndpointHost;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.function.Consumer;

/** Connects the endpoint lifecycle to the other parts of a {@link HostCore}. */
record EndpointContext(
    HostContext context,
    RegistryMirror mirror,
    Registrar registrar,
    PlanDesk plans,
    Consumer<GossipInput> gossip)
    implements EndpointHost {
  @Override
  public NodeId self() {
    return context.self;
  }

  @Override
  public long now() {
    return context.now();
  }

  @Override
  public long inMillis(long millis) {
    return context.inMillis(millis);
  }

  @Override
  public int innerMtu() {
    return context.options.innerMtu();
  }

  @Override
  public RegistryView registry() {
    return mirror.view();
  }

  @Override
  public void submit(RegistryCommand command, Reply<CommandResult.Answer> reply) {
    registrar.submit(command, reply);
  }

  @Override
  public void save(LocalState state) {
    context.saveLocal(state);
  }

  @Override
  public void saveFewer(LocalState state) {
    context.saveFewer(state);
  }

  @Override
  public void publish(EndpointRecord record) {
    gossip.accept(new GossipInput.PutRecord(record.key(), RecordCodec.encode(record)));
    context.planIsStale();
  }

  @Override
  public void withdraw(EndpointRecord record) {
    gossip.accept(new GossipInput.RemoveRecord(record.key()));
    context.planIsStale();
  }

  @Override
  public long planVersion() {
    return plans.version();
  }

  @Override
  public void wire(WireOrder order) {
    context.out().wire(order);
  }

  @Override
  public void unwire(String endpointId) {
    context.out().unwire(endpointId);
  }

  @Override
  public void event(String type, String subject, String cause) {
    context.event(type, subject, cause);
  }
}
