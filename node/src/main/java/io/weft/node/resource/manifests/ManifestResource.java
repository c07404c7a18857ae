package io.weft.node.resource.manifests;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import io.weft.collect.Cancellation;
import io.weft.gossip.MemberState;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.ApplyRequest;
import io.weft.node.api.view.ApplyView;
import io.weft.node.api.view.EffectsView;
import io.weft.node.api.view.ManifestFile;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Route;
import io.weft.node.input.InputFiles;
import io.weft.node.resource.networks.NetworkResource;
import io.weft.node.resource.policies.PolicyTests;
import io.weft.node.resource.services.PortConflicts;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.endpoints.NetworkUseController;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.agent.replication.HostAddresses;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.ManifestException;
import io.weft.overlay.format.ManifestWriter;
import io.weft.overlay.format.Resource;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.InputText;
import io.weft.overlay.manifest.Difference;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.manifest.Rollout;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryCommand;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves {@code weft apply}, {@code diff} and {@code export}. */
public final class ManifestResource {
  /** Bounds one step of the control thread, which also sends the probes. */
  private static final int NETWORKS_PER_CHECK = 128;

  private final CoreClient calls;
  private final NetworkResource networks;
  private final PolicyTests tests;

  public ManifestResource(CoreClient calls, NetworkResource networks, PolicyTests tests) {
    this.tests = tests;
    this.calls = calls;
    this.networks = networks;
  }

  @Route(
      value = "GET /v1/manifests",
      summary = "Export networks, services, policies, routes, DNS records and identities",
      description = "As one YAML manifest, confirmed by a quorum.")
  public ManifestFile exportManifest() {
    return new ManifestFile("weft.yaml", ManifestWriter.file(inventory().exported()));
  }

  @Route(
      value = "POST /v1/manifests",
      summary = "Apply manifests, or compare them with the cluster",
      description = "Idempotent. Every change is validated before the first is made.",
      cancellable = true,
      exactBody = true)
  public ApplyView applyManifests(ApplyRequest request) {
    String owner = Objects.requireNonNullElse(request.owner(), "default");
    CommandResult.Refused badOwner = Refusals.label("manifest owner", owner);
    if (badOwner != null) {
      throw new ApiException(ErrorKind.USAGE, badOwner.message());
    }
    Manifest manifest = read(request.files());
    Inventory cluster = inventory();
    List<Difference> differences;
    List<RegistryCommand> commands;
    try {
      differences =
          Difference.between(
              cluster,
              manifest.admitted(calls.policies(PolicyQueries::policyAdmission)),
              owner,
              Boolean.TRUE.equals(request.prune()),
              Boolean.TRUE.equals(request.adopt()));
      commands = differences.isEmpty() ? List.of() : plan(owner, differences);
    } catch (ManifestException e) {
      throw new ApiException(
          ErrorKind.REFUSED,
          manifest.prefix(e.resource()) + InputText.error(String.valueOf(e.getMessage())),
          e);
    }
    tests.require(
        policies(differences.stream().map(Difference::after)).toList(),
        policies(differences.stream().filter(d -> d.after() == null).map(Difference::before))
            .map(Policy::id)
            .toList(),
        policy -> manifest.prefix(ResourceId.of(policy)));
    if (!Boolean.TRUE.equals(request.dryRun())) {
      Cancellation.check();
      Cancellation.run(Cancellation.NEVER, () -> submit(commands)); // all batches, or none
      differences.stream()
          .filter(d -> d.changes(NetworkSetting.KIND))
          .forEach(d -> networks.afterKindChange(d.id().name()));
      differences.stream()
          .filter(d -> d.before() == null && d.after() instanceof Resource.OfNetwork)
          .map(d -> d.id().name())
          .findFirst()
          .ifPresent(networks::awaitMirror);
    }
    int changed = (int) differences.stream().filter(d -> d.after() != null).count();
    Warnings warnings = new Warnings(manifest, cluster, differences);
    List<ResourceId> unmanaged = warnings.unmanaged(owner);
    return new ApplyView(
        differences.stream().flatMap(ManifestResource::views).toList(),
        manifest.resources().size() - changed,
        warnings.list(owner, hostNames(), unmanaged),
        unmanaged.stream().map(ResourceId::toString).toList(),
        effects(
            manifest.resources(),
            !Boolean.TRUE.equals(request.dryRun()) && !differences.isEmpty()));
  }

  private static Stream<Policy> policies(Stream<? extends @Nullable Resource> resources) {
    return resources.flatMap(resource ->
        resource instanceof Resource.OfPolicy(Policy policy) ? Stream.of(policy) : Stream.of());
  }

  /** Null if the agent is too busy to count, which must not fail a committed write. */
  private @Nullable EffectsView effects(List<Resource> resources, boolean written) {
    try {
      EffectResource effects = new EffectResource(calls);
      return written ? effects.afterWrite(resources) : effects.beforeWrite(resources);
    } catch (ApiException _) {
      return null;
    }
  }

  private Inventory inventory() {
    var _ = calls.<Long>await(HostInput.Confirm::new);
    return calls.endpoints(core -> Inventory.of(core.registry(), core.lastKnownEndpoints()));
  }

  private List<RegistryCommand> plan(String owner, List<Difference> differences) {
    List<CreateService> services = new ArrayList<>();
    List<String> pruned = new ArrayList<>();
    for (Difference difference : differences) {
      if (difference.after() == null && difference.before() instanceof Resource.OfNetwork) {
        pruned.add(difference.id().name());
      } else if (difference.changes(NetworkSetting.KIND)) {
        try {
          networks.beforeKindChange(difference.id().name());
        } catch (ApiException e) {
          throw new ManifestException(difference.id(), "kind cannot change: " + e.line());
        }
      } else if (difference.after() instanceof Resource.OfService(CreateService service)) {
        services.add(service);
      }
    }
    Lists.partition(pruned, NETWORKS_PER_CHECK).forEach(this::requireUnused);
    new PortConflicts(calls).requireFree(services);
    RegistryState copy = CoreClient.decode(calls.replica(ReplicaQueries::registryCopy));
    List<InetAddress> hosts =
        calls.members().stream()
            .filter(member -> member.state() != MemberState.LEFT)
            .map(member -> member.address().ip())
            .toList();
    var routes = Suppliers.memoize(networks::hostRoutes);
    return Rollout.plan(
        copy,
        owner,
        differences,
        create -> {
          try {
            return HostAddresses.avoid(networks.prepare(create, copy, routes), hosts);
          } catch (ApiException e) {
            throw new ManifestException(ResourceId.network(create.name()), e.line());
          }
        });
  }

  private void requireUnused(List<String> pruned) {
    Cancellation.check();
    try {
      var _ =
          calls.<List<String>>await(
              reply -> new NetworkUseController.RequireUnused(pruned, false, reply));
    } catch (ApiException e) {
      throw new ApiException(ErrorKind.REFUSED, "a network cannot be pruned: " + e.line(), e);
    }
  }

  private void submit(List<RegistryCommand> commands) {
    int done = 0;
    for (RegistryCommand command : commands) {
      try {
        var _ = calls.<CommandResult.Answer>await(reply -> new HostInput.Submit(command, reply));
      } catch (ApiException e) {
        throw done == 0
            ? e
            : new ApiException(
                ErrorKind.REFUSED,
                "only %d of %d batches were applied, so apply again; the next one failed: %s"
                    .formatted(done, commands.size(), e.line()),
                e);
      }
      done++;
    }
  }

  private Set<String> hostNames() {
    return calls.registry(RegistryView::hosts).stream()
        .filter(host -> host.state() == HostState.ACTIVE)
        .map(host -> host.name())
        .collect(Collectors.toSet());
  }

  public static Stream<ApplyView.ResourceChange> views(Difference difference) {
    String kind = difference.id().kind().text();
    String name = difference.id().name();
    String before = ManifestWriter.item(difference.before());
    Stream.Builder<ApplyView.ResourceChange> views = Stream.builder();
    if (difference.adopts()) {
      views.add(new ApplyView.ResourceChange(kind, name, "adopt", before, before));
    }
    if (difference.changesContent()) {
      String change = difference.after() == null ? "remove" : "update";
      views.add(
          new ApplyView.ResourceChange(
              kind,
              name,
              difference.before() == null ? "create" : change,
              before,
              ManifestWriter.item(difference.after())));
    }
    return views.build();
  }

  /** Throws an {@link ApiException} with the file and line of the first mistake. */
  public static Manifest read(List<ManifestFile> files) {
    Manifest manifest = new Manifest();
    boolean empty = true;
    long bytes = 0;
    for (ManifestFile file : files) {
      bytes = InputFiles.addManifestSize(bytes, file.text());
      try {
        empty &= !manifest.read(file.name(), file.text());
      } catch (InputException e) {
        throw InputFiles.mistake(file.name(), e);
      }
    }
    if (empty) { // a broken pipeline must not prune everything
      throw new ApiException(
          ErrorKind.USAGE, "the input is empty; to declare nothing, write 'networks: []'");
    }
    return manifest;
  }
}
