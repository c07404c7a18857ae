package io.weft.node.resource.identities;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.IdentitiesView;
import io.weft.node.api.view.IdentityRequest;
import io.weft.node.api.view.IdentityView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.input.InputText;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.identities.IdentityCommands;
import io.weft.overlay.registry.state.RegistryCommand;

/** Serves the declarations of workload identities. It never handles their keys. */
public record IdentityResource(CoreClient calls) {
  @Route(
      value = "GET /v1/identities",
      summary = "List workload identities",
      description = "Ordered by name.")
  public IdentitiesView listIdentities(
      @Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new IdentitiesView(
        calls.registry(IdentityViews::all), freshness.stale(), freshness.ageSeconds());
  }

  @Route(
      value = "POST /v1/identities",
      summary = "Declare a workload identity",
      description = "Each host that it names must have joined.")
  public IdentityView createIdentity(IdentityRequest request) {
    submit(
        new IdentityCommands.PutIdentity(
            IdentityViews.identity(request), Boolean.TRUE.equals(request.replace())));
    return find(request.name());
  }

  @Route(
      value = "DELETE /v1/identities/{identity}",
      summary = "Remove a workload identity",
      description = "Its certificates are not renewed, but stay valid until they expire.")
  public IdentityView removeIdentity(
      @Param(name = "identity", description = "The identity's name.") String name) {
    var _ = calls.<Long>await(HostInput.Confirm::new);
    IdentityView removed = find(name);
    submit(new IdentityCommands.RemoveIdentity(name));
    return removed;
  }

  private void submit(RegistryCommand command) {
    var _ = calls.<CommandResult.Answer>await(reply -> new HostInput.Submit(command, reply));
  }

  private IdentityView find(String name) {
    return calls
        .registry(registry -> IdentityViews.named(registry, name))
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                "there is no identity '%s'; 'weft identity ls' lists them"
                    .formatted(InputText.excerpt(name))));
  }
}
