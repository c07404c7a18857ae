package io.weft.kubernetes;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Reply;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Connects {@link PolicySync} to the agent and the API server. */
record PolicySyncBackend(CoreClient calls, PolicySource source) implements PolicySync.Backend {
  @Override
  public PolicyIndex stored() {
    return calls.registry(RegistryView::policyIndex);
  }

  @Override
  public int capacity() {
    return RegistryLimits.MAX_POLICIES;
  }

  @Override
  public void catchUp() {
    if (calls.confirm().stale()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "copying a NetworkPolicy change needs the registry's quorum; see 'weft voters'");
    }
  }

  @Override
  public PolicyIndex refresh(String namespace) {
    source.watch.refresh(namespace);
    return source.cache.contents().policies();
  }

  @Override
  public Optional<String> submit(RegistryCommand command) {
    return calls.await(reply -> new HostInput.Submit(command, decision(reply)));
  }

  private static Reply<CommandResult.Answer> decision(Reply<Optional<String>> reply) {
    return Reply.of(
        _ -> reply.done(Optional.empty()),
        refusal -> {
          switch (refusal.kind()) {
            case NO_QUORUM, FAILED, FORBIDDEN -> reply.refused(refusal);
            case REFUSED, INVALID, NOT_FOUND -> reply.done(Optional.of(refusal.message()));
          }
        });
  }

  @Override
  public Set<String> namespacesWithEndpoints() {
    return calls.endpoints(EndpointQueries::lastKnownEndpoints).values().stream()
        .flatMap(List::stream)
        .flatMap(endpoint -> Stream.ofNullable(endpoint.labels().get(PodMetadata.NAMESPACE)))
        .collect(Collectors.toSet());
  }
}
