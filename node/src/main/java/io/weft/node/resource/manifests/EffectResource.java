package io.weft.node.resource.manifests;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.EffectsRequest;
import io.weft.node.api.view.EffectsView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Route;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.effect.Effects;
import io.weft.overlay.effect.Surroundings;
import io.weft.overlay.format.Resource;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.WorkloadIdentity;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Serves the effects of writes. It is a route of its own, so that no write waits for a count. */
public record EffectResource(CoreClient calls) {
  /** Enough for every host to learn of a new selector, and to gossip the labels that it names. */
  private static final Duration SPREAD = Duration.ofSeconds(3);

  private static final Duration POLL = Duration.ofMillis(200);

  @Route(
      value = "POST /v1/effects",
      summary = "Count the endpoints that policies, services, DNS records and identities match",
      description =
          "Changes nothing. Waits up to 3 s if a selector may match labels that are not published yet.",
      cancellable = true)
  public EffectsView reportEffects(EffectsRequest request) {
    if (request.resources() == null) {
      throw new ApiException(ErrorKind.USAGE, "the key 'resources' is missing");
    }
    Map<String, Resource> stored = stored();
    if (!stored.keySet().containsAll(request.resources())) {
      var _ = calls.confirm(); // it may just have been written on another host
      stored = stored();
    }
    Map<String, Resource> known = stored;
    return afterWrite(request.resources().stream().map(id -> find(known, id)).toList());
  }

  private static Resource find(Map<String, Resource> stored, String id) {
    Resource resource = stored.get(id);
    if (resource == null) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          InputText.excerpt("there is no '%s'; name one as in 'policy blue/db'".formatted(id)));
    }
    return resource;
  }

  private Map<String, Resource> stored() {
    PolicyIndex policies = calls.registry(RegistryView::policyIndex);
    Surroundings cluster = calls.read(EffectResource::surroundings);
    List<WorkloadIdentity> identities =
        calls.registry(registry ->
            registry.identities().values().stream().map(i -> i.declared(registry)).toList());
    Map<String, Resource> byId = new HashMap<>();
    Stream.<Stream<Resource>>of(
            policies.all().map(Resource.OfPolicy::new),
            cluster.services().stream().map(Resource.OfService::of),
            cluster.dns().stream().map(Resource.OfDns::new),
            identities.stream().map(Resource.OfIdentity::new))
        .flatMap(resources -> resources)
        .forEach(resource -> byId.put(resource.id().toString(), resource));
    return byId;
  }

  /** Counts again while an empty match may be due to labels that are still on their way. */
  EffectsView afterWrite(List<Resource> resources) {
    long start = System.nanoTime();
    Effects effects = evaluate(resources, false);
    boolean spread = false;
    while (effects.inDoubt() && !spread) {
      LockSupport.parkNanos(POLL.toNanos());
      spread = System.nanoTime() - start > SPREAD.toNanos();
      effects = evaluate(resources, spread);
    }
    return view(effects);
  }

  EffectsView beforeWrite(List<Resource> resources) {
    return view(evaluate(resources, false));
  }

  private Effects evaluate(List<Resource> resources, boolean spread) {
    return Effects.of(resources, calls.read(EffectResource::surroundings), spread);
  }

  private static Surroundings surroundings(HostQueries core) {
    return Surroundings.of(core.registry(), core.lastKnownEndpointSnapshot(), !core.isCatchingUp());
  }

  private static EffectsView view(Effects effects) {
    return new EffectsView(
        effects.matches().stream()
            .map(m ->
                new EffectsView.SelectorMatch(
                    m.resource().toString(), m.role(), m.selector(), m.endpoints(), m.partial()))
            .toList(),
        effects.warnings());
  }
}
