package io.weft.node.agent;

import io.weft.node.admin.AdminContent;
import io.weft.node.api.view.PolicyStatusView;
import io.weft.node.control.CoreClient;
import io.weft.node.dashboard.Dashboard;
import io.weft.node.dashboard.DashboardState;
import io.weft.node.dashboard.FlowPanel;
import io.weft.node.metrics.AgentMetrics;
import io.weft.node.resource.discovery.DashboardResource;
import io.weft.node.resource.discovery.DiscoveryResource;
import io.weft.node.resource.policies.PolicyResource;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.labels.DiscoveryQuery;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the admin port to a running agent. */
record AgentAdmin(
    CoreClient calls,
    AgentMetrics meters,
    PolicyResource policies,
    DiscoveryResource discovery,
    DashboardResource login,
    Dashboard page)
    implements AdminContent {
  private static final Logger LOG = LoggerFactory.getLogger(AgentAdmin.class);

  static AgentAdmin of(AgentApi api, AgentMetrics meters) {
    return new AgentAdmin(
        api.calls(),
        meters,
        api.policies(),
        api.resource(DiscoveryResource.class),
        api.resource(DashboardResource.class),
        new Dashboard(
            api.calls(), api.health(), api.events(), api::resource, new FlowPanel(api.flows())));
  }

  @Override
  public Optional<String> notReady() {
    return calls.replica(AgentAdmin::whyNotReady);
  }

  private static Optional<String> whyNotReady(ReplicaQueries core) {
    if (!core.registry().created()) {
      return Optional.of("the registry has not been synchronized yet");
    }
    return core.registryInReach()
        ? Optional.empty()
        : Optional.of(
            "no registry quorum: tunnels and endpoints keep working, but networks and address blocks cannot be changed");
  }

  @Override
  public String metrics() {
    try {
      PolicyStatusView status = policies.getPolicyStatus();
      meters.policy().update(status.denied(), status.spoofed());
    } catch (RuntimeException e) {
      // Keep the last counts: the alerts depend on the other metrics.
      LOG.debug("event=policy-counters-unavailable", e);
    }
    return meters.scrape();
  }

  @Override
  public Optional<DashboardState> dashboard(String search, String token) {
    return login.admits(token) ? Optional.of(page.state(search)) : Optional.empty();
  }

  @Override
  public Optional<Object> discover(DiscoveryQuery query, String token) {
    return discovery.discover(query, token);
  }
}
