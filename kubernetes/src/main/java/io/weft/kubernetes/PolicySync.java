package io.weft.kubernetes;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps copies of the policies in the registry, for hosts that do not watch the API server. One
 * placeholder isolates the namespaces whose copies are missing. Work follows the changes.
 */
final class PolicySync {
  private static final int MAX_WRITES_PER_PASS = 50;

  /** Access to the registry and the API server. Each call may block, or throw to end the pass. */
  interface Backend {
    PolicyIndex stored();

    int capacity();

    /** Waits until {@link #stored} has every committed change. */
    void catchUp();

    /** The watched policies, with this namespace read from the API server again. */
    PolicyIndex refresh(String namespace);

    /** Submits a command, and returns the registry's refusal, if any. */
    Optional<String> submit(RegistryCommand command);

    Set<String> namespacesWithEndpoints();
  }

  private final PolicyTranslation translation;
  private final Backend backend;
  private final Policy isolateAll;
  private final SequencedSet<String> dirty = new LinkedHashSet<>();
  private final Set<String> incomplete = new TreeSet<>();

  /** Causes by namespace and policy ID. */
  private final Map<String, Map<String, String>> rejected = new TreeMap<>();

  private PolicyIndex seenWatched = PolicyIndex.EMPTY;
  private PolicyIndex seenStored = PolicyIndex.EMPTY;

  PolicySync(PolicyTranslation translation, Backend backend) {
    this.translation = translation;
    this.backend = backend;
    isolateAll = translation.isolateAll();
  }

  /** Whether some host may be relying on the copies. */
  boolean isCopied() {
    return backend.stored().get(isolateAll.id()).filter(isolateAll::equals).isEmpty();
  }

  /** Why a policy's copy lacks rules, by ID. */
  Map<String, String> rejected() {
    Map<String, String> all = new TreeMap<>();
    rejected.values().forEach(all::putAll);
    return all;
  }

  void retryRejected() {
    dirty.addAll(rejected.keySet());
  }

  /** Runs one pass that copies the watched policies into the registry. */
  void copy(PolicyIndex watched) {
    pass(watched, backend::refresh);
    if (dirty.isEmpty()) {
      requireAccepted(setPlaceholder(placeholder()));
    }
  }

  /**
   * Runs one pass that removes the copies. The placeholder stays, to protect the next host that
   * joins.
   */
  void clear() {
    Optional<String> refusal = setPlaceholder(isolateAll);
    pass(PolicyIndex.EMPTY, _ -> PolicyIndex.EMPTY);
    requireAccepted(refusal);
  }

  private void pass(PolicyIndex watched, Function<String, PolicyIndex> refresh) {
    PolicyIndex stored = backend.stored();
    markChanges(seenWatched, watched);
    markChanges(seenStored, stored);
    seenWatched = watched;
    seenStored = stored;
    int writes = 0;
    while (!dirty.isEmpty() && writes < MAX_WRITES_PER_PASS) {
      String namespace = dirty.getFirst();
      rejected.remove(namespace);
      incomplete.remove(namespace);
      if (!entries(watched, namespace).equals(entries(stored, namespace))) {
        writes++;
        // The registry is read first, so that a policy that another node has just added stays.
        backend.catchUp();
        Set<Policy> before = entries(backend.stored(), namespace);
        replace(namespace, before, entries(refresh.apply(namespace), namespace));
      }
      dirty.removeFirst();
    }
  }

  private void markChanges(PolicyIndex before, PolicyIndex after) {
    after
        .byId()
        .diff(
            before.byId(),
            (_, old, now) ->
                Stream.concat(Stream.ofNullable(old), Stream.ofNullable(now))
                    .forEach(
                        stored -> translation.namespaceOf(stored.policy()).ifPresent(dirty::add)));
  }

  private Set<Policy> entries(PolicyIndex policies, String namespace) {
    return translation.inNamespace(policies, namespace).values().stream()
        .map(StoredPolicy::policy)
        .filter(translation::isTranslated)
        .flatMap(policy -> translation.entries(policy).stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Replaces a namespace's copies: allow rules first, then default denies, then removals. In this
   * order no traffic is briefly allowed or denied by mistake.
   */
  private void replace(String namespace, Set<Policy> stored, Set<Policy> desired) {
    List<Policy> missing =
        desired.stream()
            .filter(policy -> !stored.contains(policy))
            .sorted(Comparator.comparing(policy -> policy.rules().findAny().isEmpty()))
            .toList();
    for (Policy policy : missing) {
      Policy closed = PolicyTranslation.withoutRules(policy);
      boolean isolated =
          apply(namespace, policy)
              || PolicyTranslation.isPart(policy)
              || stored.contains(closed)
              || apply(namespace, closed)
              || stored.stream()
                  .anyMatch(other -> covers(other, policy) && desired.contains(other));
      if (!isolated) {
        incomplete.add(namespace);
      }
    }
    Set<String> kept = desired.stream().map(Policy::id).collect(Collectors.toSet());
    List<String> obsolete =
        stored.stream().map(Policy::id).filter(id -> !kept.contains(id)).toList();
    if (incomplete.contains(namespace) && !obsolete.isEmpty() && isCopied()) {
      var _ = setPlaceholder(placeholder()); // a refusal is reported at the end of the pass
    }
    obsolete.forEach(this::remove);
  }

  private boolean apply(String namespace, Policy policy) {
    Optional<String> refusal =
        PolicyCommands.defect(policy)
            .or(() ->
                hasRoom(policy)
                    ? backend.submit(new PolicyCommands.ApplyPolicy(policy))
                    : Optional.of("the registry is full"));
    refusal.ifPresent(cause ->
        rejected
            .computeIfAbsent(namespace, _ -> new TreeMap<>())
            .put(PolicyTranslation.wholeId(policy), "on hosts outside Kubernetes only: " + cause));
    return refusal.isEmpty();
  }

  private void remove(String id) {
    var _ = backend.submit(new PolicyCommands.RemovePolicy(id)); // may be gone already
  }

  /**
   * Whether the registry has room for a copy. Every copy must leave room for the placeholder, and
   * the parts of a split policy also for other namespaces' default denies.
   */
  private boolean hasRoom(Policy policy) {
    PolicyIndex before = backend.stored().without(isolateAll.id());
    PolicyIndex after = before.with(EncodedPolicy.of(policy));
    double share = PolicyTranslation.isPart(policy) ? 0.75 : 1;
    return after.size() <= Math.max(before.size(), share * (backend.capacity() - 1))
        && after.bytes()
            <= Math.max(
                (double) before.bytes(),
                share * (RegistryLimits.MAX_POLICIES_BYTES - RegistryLimits.MAX_POLICY_BYTES));
  }

  /** Whether the other entry isolates every pod that the policy does, in the same directions. */
  private static boolean covers(Policy other, Policy policy) {
    return !other.id().equals(policy.id())
        && other.directions().keySet().containsAll(policy.directions().keySet())
        && policy.select().labels().entrySet().containsAll(other.select().labels().entrySet())
        && policy.select().expressions().containsAll(other.select().expressions());
  }

  private @Nullable Policy placeholder() {
    if (incomplete.isEmpty()) {
      return null;
    }
    Policy exact = translation.isolate(incomplete);
    if (PolicyCommands.defect(exact).isEmpty()) {
      return exact;
    }
    // Too many to name, so it names the namespaces in use that need no isolation.
    Set<String> spared = new TreeSet<>(backend.namespacesWithEndpoints());
    spared.removeAll(incomplete);
    Policy inverse = spared.isEmpty() ? isolateAll : translation.isolateExcept(spared);
    return PolicyCommands.defect(inverse).isEmpty() ? inverse : isolateAll;
  }

  private Optional<String> setPlaceholder(@Nullable Policy wanted) {
    if (backend.stored().get(isolateAll.id()).equals(Optional.ofNullable(wanted))) {
      return Optional.empty();
    }
    backend.catchUp();
    return backend.submit(
        wanted == null
            ? new PolicyCommands.RemovePolicy(isolateAll.id())
            : new PolicyCommands.ApplyPolicy(wanted));
  }

  private void requireAccepted(Optional<String> refusal) {
    if (refusal.isPresent()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "namespaces without copies are not isolated, because the registry refused %s (%s); delete a policy to make room"
              .formatted(isolateAll.name(), refusal.get()));
    }
  }
}
