package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Reply;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/** Copies NetworkPolicy objects to the registry, from which every host enforces them. */
final class PolicySync {
  /** A watch whose server has vanished without closing it looks idle for minutes. */
  private static final Duration RELIST_INTERVAL = Duration.ofMinutes(1);

  /** Split policies must leave room for other namespaces' default denies. */
  private static final int PART_LIMIT = RegistryLimits.MAX_POLICIES * 3 / 4;

  private final KubernetesClient client;
  private final CoreClient calls;
  private final PolicyTranslation translation;

  /** Why some rules of a namespace are not in the registry. */
  private final SortedMap<String, String> rejected = new ConcurrentSkipListMap<>();

  private String reconciledVersion = "";
  private long relistedNanos = System.nanoTime();

  PolicySync(KubernetesClient client, CoreClient calls, String network) {
    this.client = client;
    this.calls = calls;
    translation = new PolicyTranslation(network);
  }

  /** Throws while some rules are rejected. */
  void reconcile(Watches watches) {
    String version =
        watches.policies.lastSyncResourceVersion()
            + "/"
            + calls.look(core -> core.registry().policyRevision());
    if (!version.equals(reconciledVersion)) {
      writeDiffering(watches.policies.getStore().list());
      reconciledVersion = version;
    } else if (System.nanoTime() - relistedNanos > RELIST_INTERVAL.toNanos()) {
      writeDiffering(client.resources(NetworkPolicy.class).inAnyNamespace().list().getItems());
      relistedNanos = System.nanoTime();
    }
    Map.Entry<String, String> first = rejected.firstEntry();
    if (first != null) {
      throw new ApiException(ErrorKind.REFUSED, first.getValue());
    }
  }

  /** Returns once this host has every policy that the namespace had when it was called. */
  void ensureCurrent(String namespace) {
    if (fetch(namespace).equals(stored().getOrDefault(namespace, Set.of()))) {
      return;
    }
    if (!write(namespace)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "cannot enforce a NetworkPolicy: "
              + rejected.getOrDefault(namespace, "the registry is full"));
    }
    catchUp();
  }

  private void writeDiffering(List<NetworkPolicy> all) {
    Map<String, List<NetworkPolicy>> seen =
        all.stream().collect(Collectors.groupingBy(policy -> policy.getMetadata().getNamespace()));
    Map<String, Set<Policy>> stored = stored();
    Set<String> namespaces = new TreeSet<>(seen.keySet());
    namespaces.addAll(stored.keySet());
    rejected.clear();
    for (String namespace : namespaces) {
      Set<Policy> desired = translate(namespace, seen.getOrDefault(namespace, List.of()));
      if (!desired.equals(stored.getOrDefault(namespace, Set.of()))) {
        write(namespace);
      }
    }
  }

  /** Returns whether every selected pod is at least isolated. */
  private synchronized boolean write(String namespace) {
    // The registry is read first, so that a policy that another node has just added is not removed.
    catchUp();
    Set<Policy> stored = stored().getOrDefault(namespace, Set.of());
    return new Writer(
            this::submit,
            () -> calls.look(core -> core.registry().policies().size()),
            cause -> rejected.put(namespace, cause))
        .replace(stored, fetch(namespace));
  }

  /** Orders one namespace's writes. {@code submit} returns the registry's refusal, if any. */
  record Writer(
      Function<RegistryCommand, Optional<String>> submit,
      IntSupplier policyCount,
      Consumer<String> rejected) {
    boolean replace(Set<Policy> stored, Set<Policy> desired) {
      // Allow rules, then default denies, then removals: no gap in either direction.
      List<Policy> missing =
          desired.stream()
              .filter(policy -> !stored.contains(policy))
              .sorted(Comparator.comparing(policy -> policy.rules().findAny().isEmpty()))
              .toList();
      boolean isolated = true;
      for (Policy policy : missing) {
        Policy closed = PolicyTranslation.withoutRules(policy);
        isolated &=
            apply(policy)
                || PolicyTranslation.isPart(policy)
                || stored.contains(closed)
                || apply(closed);
      }
      Set<String> kept = desired.stream().map(Policy::id).collect(Collectors.toSet());
      stored.stream()
          .map(Policy::id)
          .filter(id -> !kept.contains(id))
          .forEach(
              id -> {
                var _ = submit.apply(new PolicyCommands.RemovePolicy(id)); // may be gone already
              });
      return isolated;
    }

    private boolean apply(Policy policy) {
      Optional<String> refusal =
          PolicyCommands.defect(policy)
              .or(() -> noRoomForPart(policy))
              .or(() -> submit.apply(new PolicyCommands.ApplyPolicy(policy)));
      refusal.ifPresent(cause -> rejected.accept(policy.name() + ": " + cause));
      return refusal.isEmpty();
    }

    private Optional<String> noRoomForPart(Policy policy) {
      return PolicyTranslation.isPart(policy) && policyCount.getAsInt() >= PART_LIMIT
          ? Optional.of("a large policy needs one entry per rule, and the registry is nearly full")
          : Optional.empty();
    }
  }

  /** Returns the registry's refusal, if any. Throws if the registry did not decide. */
  private Optional<String> submit(RegistryCommand command) {
    return calls.await(reply -> new HostInput.Submit(command, decision(reply)));
  }

  private static Reply<CommandResult.Answer> decision(Reply<Optional<String>> reply) {
    return Reply.of(
        _ -> reply.done(Optional.empty()),
        refusal -> {
          switch (refusal.kind()) {
            case NO_QUORUM, FAILED -> reply.refused(refusal);
            case REFUSED, INVALID, NOT_FOUND -> reply.done(Optional.of(refusal.message()));
          }
        });
  }

  private void catchUp() {
    if (calls.confirm().stale()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "a NetworkPolicy change is waiting for the registry's quorum; see 'weft voters'");
    }
  }

  private Set<Policy> fetch(String namespace) {
    return translate(
        namespace, client.resources(NetworkPolicy.class).inNamespace(namespace).list().getItems());
  }

  private Set<Policy> translate(String namespace, List<NetworkPolicy> sources) {
    Set<Policy> policies = new LinkedHashSet<>();
    for (NetworkPolicy source : sources) {
      policies.addAll(translation.translate(source, cause -> rejected.put(namespace, cause)));
    }
    return policies;
  }

  private Map<String, Set<Policy>> stored() {
    Map<String, Set<Policy>> byNamespace = new HashMap<>();
    for (Policy policy : calls.look(core -> core.registry().policies())) {
      translation
          .namespaceOf(policy)
          .ifPresent(
              namespace ->
                  byNamespace.computeIfAbsent(namespace, _ -> new HashSet<>()).add(policy));
    }
    return byNamespace;
  }
}
