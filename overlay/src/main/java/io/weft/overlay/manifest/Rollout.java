package io.weft.overlay.manifest;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Multimap;
import io.weft.collect.Cancellation;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.format.ManifestException;
import io.weft.overlay.format.Resource;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.batch.Adopt;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.dns.AliasLoops;
import io.weft.overlay.registry.dns.ChangeDns;
import io.weft.overlay.registry.identities.IdentityCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.SubnetPool;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.routes.RouteCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.state.RegistryCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Turns differences into registry commands, and tries each on a copy of the registry first. */
public final class Rollout {
  /**
   * The order of a rollout's commands. Policies are added before the resources that expose
   * endpoints, and removed after them. Explicit values precede automatic ones, which could take
   * them.
   */
  private enum Phase {
    ADOPT,
    EXPLICIT_VNI,
    EXPLICIT_SUBNET,
    NETWORK,
    NEW_POLICY,
    NEW_DENIAL,
    CHANGED_POLICY,
    RELEASE,
    EXPLICIT_ADDRESS,
    SERVICE,
    ROUTE,
    DNS,
    IDENTITY,
    REMOVE_POLICY,
    REMOVE_NETWORK
  }

  private record Step(Phase phase, ResourceId id, RegistryCommand command, boolean batched) {}

  private final RegistryState copy;
  private final String owner;
  private final List<Step> steps = new ArrayList<>();
  private final Set<IpPrefix> explicitSubnets = new TreeSet<>();
  private long trials;

  /** DNS steps that close a CNAME loop, which a later step of their batch must break. */
  private final List<RegistryCommand> looping = new ArrayList<>();

  private @Nullable ManifestException loop;

  private Rollout(RegistryState copy, String owner) {
    this.copy = copy;
    this.owner = owner;
  }

  /**
   * The commands to submit, in order.
   *
   * @param copy is changed as the registry would be
   * @param complete adds what only the host knows to a new network
   * @throws ManifestException if the registry would refuse a change
   */
  public static List<RegistryCommand> plan(
      RegistryState copy,
      String owner,
      List<Difference> differences,
      UnaryOperator<CreateNetwork> complete) {
    Rollout rollout = new Rollout(copy, owner);
    Multimap<Integer, ServiceSpec> published = LinkedListMultimap.create();
    differences.stream()
        .flatMap(d -> specOf(d.after()).stream())
        .forEach(spec -> spec.hostPorts().forEach(port -> published.put(port, spec)));
    differences.stream()
        .filter(d -> d.before() == null)
        .forEach(d -> rollout.noteSubnet(d.after()));
    for (Difference difference : differences) {
      if (difference.adopts()) {
        rollout.adopt(difference);
      }
      if (difference.changesContent()) {
        rollout.releasePorts(difference, published);
        rollout.add(difference);
      }
    }
    rollout.steps.sort(Comparator.comparing(Step::phase));
    return rollout.commands(complete);
  }

  private static Optional<ServiceSpec> specOf(@Nullable Resource resource) {
    return resource instanceof Resource.OfService service
        ? Optional.ofNullable(service.settings().spec())
        : Optional.empty();
  }

  /** Lets services exchange their host ports. */
  private void releasePorts(Difference difference, Multimap<Integer, ServiceSpec> published) {
    ServiceSpec old = specOf(difference.before()).orElse(null);
    ServiceSpec next = specOf(difference.after()).orElse(null);
    if (old != null
        && next != null
        && old.hostPorts().stream()
            .flatMap(port -> published.get(port).stream())
            .anyMatch(other -> !other.equals(next) && other.sharesHostPort(old))) {
      add(
          Phase.RELEASE,
          difference.id(),
          new ServiceCommands.UpdateService(
              difference.id().name(), ServiceOptions.unpublished(old)));
    }
  }

  private void adopt(Difference difference) {
    ResourceId id = difference.id();
    // Only gossip carries a route that was advertised by hand.
    if (difference.after() instanceof Resource.OfRoute(DeclaredRoute route)
        && !copy.routes().containsKey(id)) {
      add(Phase.ROUTE, id, new RouteCommands.PutRoute(route));
    } else {
      add(Phase.ADOPT, id, new Adopt(id, owner));
    }
  }

  private void add(Difference difference) {
    ResourceId id = difference.id();
    boolean exists = difference.before() != null;
    switch (difference.after()) {
      case null -> remove(Objects.requireNonNull(difference.before()));
      case Resource.OfNetwork network -> {
        if (!exists) {
          create(id, network.settings());
        }
        if (exists || network.optsIn()) {
          add(Phase.NETWORK, id, update(network, difference.changedSettings()));
        }
      }
      case Resource.OfService(CreateService create) ->
          add(
              create.address() == null ? Phase.SERVICE : Phase.EXPLICIT_ADDRESS,
              id,
              exists
                  ? new ServiceCommands.UpdateService(
                      id.name(), Objects.requireNonNull(create.spec()))
                  : create);
      case Resource.OfPolicy(Policy policy) ->
          add(
              exists ? Phase.CHANGED_POLICY : phaseOfNew(policy),
              id,
              new PolicyCommands.ApplyPolicy(policy));
      case Resource.OfDns(DnsRecordSet set) ->
          add(Phase.DNS, id, new ChangeDns(ChangeDns.Action.SET, set));
      case Resource.OfIdentity(WorkloadIdentity identity) ->
          add(Phase.IDENTITY, id, new IdentityCommands.PutIdentity(identity));
      // A route that was advertised by hand is new to the registry, so a batch would own it.
      case Resource.OfRoute(DeclaredRoute route) ->
          steps.add(
              new Step(
                  Phase.ROUTE,
                  id,
                  new RouteCommands.PutRoute(route),
                  !exists || copy.routes().containsKey(id)));
    }
  }

  private static RegistryCommand update(Resource.OfNetwork network, NetworkSettings changes) {
    boolean limits =
        changes.states(NetworkSetting.INGRESS_BANDWIDTH)
            || changes.states(NetworkSetting.EGRESS_BANDWIDTH);
    // An update that omits label-services needs a higher feature level.
    return new NetworkCommands.UpdateNetwork(
        network.network(),
        (limits ? changes.with(network.stated().bandwidth()) : changes)
            .with(NetworkSetting.LABEL_SERVICES, network.optsIn()));
  }

  /**
   * Orders new policies with rules before those without, so that a failed batch cannot leave a
   * default deny without its exceptions.
   */
  private static Phase phaseOfNew(Policy policy) {
    return policy.rules().findAny().isPresent() ? Phase.NEW_POLICY : Phase.NEW_DENIAL;
  }

  private void noteSubnet(@Nullable Resource resource) {
    IpPrefix subnet =
        resource instanceof Resource.OfNetwork network ? network.settings().subnet() : null;
    if (subnet != null) {
      explicitSubnets.addAll(SubnetPool.coarsen(List.of(subnet)));
    }
  }

  private void create(ResourceId id, CreateNetwork network) {
    boolean automatic = network.subnet() == null;
    Phase bySubnet = automatic ? Phase.NETWORK : Phase.EXPLICIT_SUBNET;
    add(
        network.vni() == 0 ? bySubnet : Phase.EXPLICIT_VNI,
        id,
        automatic ? network.avoiding(List.copyOf(explicitSubnets)) : network);
  }

  private void add(Phase phase, ResourceId id, RegistryCommand command) {
    steps.add(new Step(phase, id, command, true));
  }

  private void remove(Resource resource) {
    ResourceId id = resource.id();
    switch (resource) {
      case Resource.OfService _ ->
          add(Phase.RELEASE, id, new ServiceCommands.RemoveService(id.name()));
      case Resource.OfDns(DnsRecordSet set) ->
          add(Phase.RELEASE, id, new ChangeDns(ChangeDns.Action.REMOVE, set.withValues(List.of())));
      case Resource.OfIdentity _ ->
          add(Phase.RELEASE, id, new IdentityCommands.RemoveIdentity(id.name()));
      case Resource.OfRoute _ -> add(Phase.RELEASE, id, new RouteCommands.RemoveRoute(id));
      case Resource.OfPolicy(Policy policy) ->
          add(Phase.REMOVE_POLICY, id, new PolicyCommands.RemovePolicy(policy.id()));
      case Resource.OfNetwork _ ->
          steps.add(
              new Step(
                  Phase.REMOVE_NETWORK, id, new NetworkCommands.RemoveNetwork(id.name()), false));
    }
  }

  private List<RegistryCommand> commands(UnaryOperator<CreateNetwork> complete) {
    List<RegistryCommand> commands = new ArrayList<>();
    List<RegistryCommand> batch = new ArrayList<>();
    int batchBytes = 0;
    for (Step step : steps) {
      Cancellation.check();
      RegistryCommand command =
          step.command() instanceof CreateNetwork create ? complete.apply(create) : step.command();
      RegistryCommand trial = step.batched() ? new Batch(owner, List.of(command)) : command;
      int bytes = encode(trial).length;
      if (!batch.isEmpty()
          && (!step.batched() || batchBytes + bytes > RegistryLimits.MAX_POLICY_BATCH_BYTES)) {
        commands.add(finish(batch));
        batch.clear();
        batchBytes = 0;
      }
      if (command instanceof ChangeDns) {
        tryDns(step.id(), command);
      } else if (tryOnCopy(trial) instanceof CommandResult.Refused refused) {
        throw new ManifestException(step.id(), refused.message());
      }
      (step.batched() ? batch : commands).add(command);
      batchBytes += bytes;
    }
    if (!batch.isEmpty()) {
      commands.add(finish(batch));
    }
    return commands;
  }

  private Batch finish(List<RegistryCommand> batch) {
    if (loop != null) {
      throw loop;
    }
    return new Batch(owner, batch);
  }

  private void tryDns(ResourceId id, RegistryCommand command) {
    looping.add(command);
    if (!(tryOnCopy(new Batch(owner, looping)) instanceof CommandResult.Refused refused)) {
      looping.clear();
      loop = null;
    } else if (!AliasLoops.isLoop(refused)) {
      throw new ManifestException(id, refused.message());
    } else if (loop == null || !String.valueOf(loop.getMessage()).endsWith(refused.message())) {
      loop = new ManifestException(id, refused.message());
    }
  }

  /** Applies a command to the registry's copy. */
  private CommandResult tryOnCopy(RegistryCommand command) {
    try {
      return ResultCodec.decode(copy.apply(0, copy.timeMillis(), encode(command)));
    } catch (MalformedRegistryException e) {
      throw new IllegalStateException("the registry cannot read its own result", e);
    }
  }

  private byte[] encode(RegistryCommand command) {
    byte[] key =
        ByteBuffer.allocate(RegistryLimits.IDEMPOTENCY_KEY_BYTES).putLong(--trials).array();
    return RegistryCodec.encode(key, command);
  }
}
