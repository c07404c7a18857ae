package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The services that the endpoint lifecycle needs from the rest of the control plane, within a step.
 */
public interface EndpointHost {
  /** This host. */
  NodeId self();

  /** The step's time in nanoseconds. */
  long now();

  /** A deadline, in nanoseconds. */
  long inMillis(long millis);

  /** The MTU for a new endpoint of this network. */
  int mtu(Network network);

  /** This host's replica. */
  RegistryView registry();

  /** The policies that this host enforces. */
  default PolicyIndex policies() {
    return registry().policyIndex();
  }

  /** Proceeds once the replica's leases can be trusted, which is at once except after a start. */
  void whenMayAllocate(Runnable proceed, Consumer<Refusal> refuse);

  /** Submits a registry command, and replies once the local replica has applied it. */
  void submit(RegistryCommand command, Reply<CommandResult.Answer> reply);

  /** Like {@link #submit} for a lease, but asks other hosts for addresses if the pool has none. */
  void lease(Network network, RegistryCommand command, Reply<CommandResult.Answer> reply);

  /** Whether this host is in contact with a quorum. */
  boolean hasQuorum();

  /** The addresses that other hosts' endpoints have in this network, according to gossip. */
  List<IpAddress> remoteAddresses(Network network);

  /** Stores the state durably, after the replica that it depends on. */
  void save(LocalState state);

  /** Stores a state with fewer endpoints durably, without waiting for the replica. */
  void saveFewer(LocalState state);

  /** Why the last save is not durable yet, or null if it is. */
  @Nullable Refusal unsaved();

  /** Gossips the record and invalidates the plan. */
  void publish(EndpointRecord record);

  /** Removes the record from gossip and invalidates the plan. */
  void withdraw(EndpointRecord record);

  /** Starts polling the peers for new {@link UnconfirmedReleases}. */
  void confirmReleases();

  /** Starts creating a veth pair. */
  void wire(WireOrder order);

  /** Starts removing a veth pair. */
  void unwire(String endpointId);

  /** Emits an event. */
  void event(String type, String subject, String cause);
}
