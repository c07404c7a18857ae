package io.weft.overlay.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.hostnet.filter.FilterResolver;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.policy.PolicyPlanner;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.vxlan.desired.Allowance;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PolicyPlanTest {
  private static final List<PortRange> SQL = List.of(PortRange.parse("tcp/5432"));
  private final World world = new World(3);
  private final PolicyPlanner planner = new PolicyPlanner();

  @BeforeEach
  void aDatabaseIsHere() {
    world.local("a", labelled("10.32.0.1", "db"));
  }

  private String labelled(String ip, String app) {
    world.labelsByIp.put(ip, Map.of("app", app, "zone", "west"));
    return ip;
  }

  private static LabelSelector app(String app) {
    return new LabelSelector(new TreeMap<>(Map.of("app", app)));
  }

  private void apply(String name, String network, String app, Policy.Rule... rules) {
    world.run(new PolicyCommands.ApplyPolicy(new Policy(name, network, app(app), List.of(rules))));
  }

  private List<PortFilter> filters() {
    return FilterResolver.resolve(
        planner.addTo(world.plan(), world.registry, world.registry.policyIndex()).policy());
  }

  private Optional<List<Allowance>> allowed() {
    String id = world.locals.getFirst().id();
    return filters().stream()
        .filter(filter -> filter.port().netns().endsWith(id))
        .findFirst()
        .orElseThrow()
        .allowed();
  }

  private static Allowance sql(String... sources) {
    return new Allowance(Stream.of(sources).map(IpPrefix::parse).toList(), SQL);
  }

  @Test
  void withoutAPolicyNothingIsSaidOfFilters() {
    assertThat(filters()).isEmpty();
  }

  @Test
  void anEndpointIsOpenUnlessAPolicyOfItsNetworkSelectsIt() {
    apply("other-labels", "a", "web");
    apply("other-network", "b", "db");
    assertThat(allowed()).isEmpty();
    apply("db", "a", "db");
    assertThat(allowed()).contains(List.of());
    world.run(new PolicyCommands.RemovePolicy("db"));
    assertThat(allowed()).isEmpty();
  }

  @Test
  void labelsResolveToTheAddressesOfCurrentEndpoints() {
    apply("db", "a", "db", Policy.Rule.of(app("web"), null, SQL));
    assertThat(allowed()).contains(List.of(sql()));
    world.local("a", labelled("10.32.0.2", "web"));
    world
        .peer(2)
        .endpoint("a", labelled("10.32.1.1", "web"))
        .endpoint("a", labelled("10.32.1.2", "mail"))
        .endpoint("b", labelled("10.33.1.1", "web"));
    world.peer(3).endpoint("a", labelled("10.32.1.3", "web")); // not of its own block
    assertThat(allowed()).contains(List.of(sql("10.32.0.2/32", "10.32.1.1/32")));
    world.peer(2).state = MemberState.LEFT;
    assertThat(allowed()).contains(List.of(sql("10.32.0.2/32")));
  }

  @Test
  void policiesAddUp() {
    apply("one", "a", "db", Policy.Rule.of(null, IpPrefix.parseSubnet("fd00::/64"), SQL));
    apply("two", "a", "db", Policy.Rule.of(null, null, SQL));
    assertThat(allowed()).contains(List.of(sql("fd00::/64"), sql("0.0.0.0/0", "::/0")));
  }

  @Test
  void anEndpointThatOutlivesItsNetworkIsNotOpened() {
    apply("db", "a", "db");
    assertThat(allowed()).contains(List.of());
    world.run(new NetworkCommands.RemoveNetwork("a"));
    assertThat(allowed()).contains(List.of());
  }
}
