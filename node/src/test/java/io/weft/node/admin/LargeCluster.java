package io.weft.node.admin;

import io.weft.node.api.WeftVersion;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.DnsRecordView;
import io.weft.node.api.view.FlowView;
import io.weft.node.api.view.IdentityView;
import io.weft.node.api.view.QuorumView;
import io.weft.node.api.view.RouteView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.SplitGroupView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelCountsView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.WarningView;
import io.weft.node.dashboard.DashboardState;
import io.weft.node.dashboard.DashboardState.EndpointRow;
import io.weft.node.dashboard.DashboardState.EventRow;
import io.weft.node.dashboard.DashboardState.HostRow;
import io.weft.node.dashboard.DashboardState.Page;
import io.weft.node.dashboard.DashboardState.Policies;
import io.weft.node.table.PolicyRow;
import io.weft.overlay.health.AddressUse;
import io.weft.overlay.labels.DiscoveryQuery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import tools.jackson.databind.ObjectMapper;

/** Generated data for more hosts than a lab can run. The last 30 are across a partition. */
record LargeCluster(int hosts, String userText) implements AdminContent {
  static final String TOKEN = "secret";
  static final int CUT_OFF = 30;

  /** The search that makes the host report a stale replica. */
  static final String STALE = "stale";

  @Override
  public Optional<String> notReady() {
    return Optional.of("no quorum yet");
  }

  @Override
  public String metrics() {
    return "weft_quorum 0\n";
  }

  @Override
  public Optional<DashboardState> dashboard(String search, String token) {
    return token.equals(TOKEN) ? Optional.of(dashboard(search)) : Optional.empty();
  }

  DashboardState dashboard(String search) {
    long millis = System.currentTimeMillis();
    int alive = hosts - CUT_OFF;
    Map<String, Object> status =
        Map.of(
            "node",
            "1",
            "name",
            "ip-10-0-0-1",
            "cluster",
            userText,
            "driver",
            "kernel",
            "version",
            WeftVersion.current(),
            "alive",
            alive,
            "health",
            "warn",
            "quorum",
            new QuorumView(true, 5, 5, null, 2, List.of()),
            "tunnels",
            new TunnelCountsView(hosts - 1, alive - 4, 3, 0, CUT_OFF),
            "warnings",
            List.of(new WarningView("hosts-unreachable", "warn", userText, userText)));
    Map<String, Object> withAge = new HashMap<>(status);
    withAge.putAll(Map.of("stale", search.equals(STALE), "ageSeconds", 42));
    return new DashboardState(
        millis,
        view(withAge, StatusView.class),
        IntStream.rangeClosed(1, hosts).mapToObj(n -> host(n, millis)).toList(),
        List.of(
            new AddressUse(userText, "10.32.0.0/20", 3_800, 294, 256, 40),
            new AddressUse("blue", "fd00::/64", 9, 0x1p64, 0x1p16, 65_000)),
        3_800,
        page(
            new EndpointRow(
                "f00d", userText, "blue", List.of("10.32.0.1"), userText, List.of(userText)),
            new EndpointRow(
                "0123456789ab",
                "shop-payment-gateway-canary-12",
                "shop_default",
                List.of("10.32.0.2", "fd00:1234:5678:9abc:def0:1234:5678:9abc"),
                "ip-10-0-0-42.eu-central-1.compute.internal",
                List.of(
                    "app=web",
                    "tier=front",
                    "env=prod",
                    "com.docker.compose.project.config_files=/srv/shop/compose.yaml"))),
        new Policies(
            "host",
            0,
            page(List.of(new PolicyRow(userText, "blue", userText, userText, "all", null, "7"))),
            List.of(
                new FlowView(
                    1,
                    Instant.EPOCH.toString(),
                    "blue",
                    userText,
                    "",
                    userText,
                    "",
                    "tcp/22",
                    "denied",
                    "ingress",
                    List.of(userText),
                    List.of(),
                    "no rule allows this source"))),
        new DashboardState.Flows(
            4,
            List.of(
                new DashboardState.FlowRow(
                    "shop", "shop/web", "shop/api", "tcp/80", "allowed", "api", null, millis),
                new DashboardState.FlowRow(
                    "shop", "shop/api", "shop/db", "tcp/5432", "allowed", "", null, millis),
                new DashboardState.FlowRow(
                    "shop",
                    "shop/web",
                    "shop/db",
                    "tcp/5432",
                    "would-deny",
                    "db",
                    "no rule lists this port",
                    millis),
                new DashboardState.FlowRow(
                    "shop", userText, "shop/api", "tcp/22", "denied", userText, userText, millis)),
            List.of(userText)),
        services(),
        page(
            new DnsRecordView("1", "shop", "*.apps.example", "CNAME", List.of(userText)),
            new DnsRecordView(
                "2", "shop", "corp.example", "FORWARD", List.of("192.0.2.53", "192.0.2.54:5353"))),
        page(
            new RouteView(
                userText, "192.168.10.0/24", "advertised", "2", "", "active", 1, true, null)),
        page(
            new IdentityView(
                "web",
                "spiffe://shop/web",
                "shop",
                new TreeMap<>(Map.of("app", userText)),
                List.of("gone"),
                new TreeMap<>(),
                List.of("gone"),
                1,
                null)),
        List.of(new EventRow(Instant.EPOCH.toString(), "user-event", userText, userText, false)));
  }

  private HostRow host(int n, long millis) {
    boolean failed = n > hosts - CUT_OFF;
    Map<String, Object> tunnel =
        Map.of(
            "state",
            n % 50 == 0 ? "degraded" : "up",
            "rttMillis",
            0.2 + n % 17 / 10.0,
            "path",
            n % 70 == 0 ? "relay" : "direct",
            "via",
            n % 70 == 0 ? List.of("gateway-a", "gateway-b") : List.of(),
            "pathMtu",
            1408,
            "txBytes",
            millis * n,
            "rxBytes",
            millis * 40);
    return new HostRow(
        Integer.toString(n),
        n == hosts ? userText : "ip-10-0-0-" + n + ".eu.example",
        "10.0.0." + n + ":7940",
        failed ? "failed" : "alive",
        n <= 5 ? "voter" : "",
        19,
        failed || n == 1 ? null : view(tunnel, TunnelView.class));
  }

  private Page<ServiceView> services() {
    BalancerView balancer =
        new BalancerView(
            new TreeMap<>(Map.of("app", "web")),
            List.of("80:8080/tcp"),
            List.of("9080:80/tcp"),
            "round-robin",
            "http:8080/healthz",
            null,
            null,
            null,
            null,
            null,
            "version=canary:10,stable:90",
            null);
    List<String> states = List.of("unhealthy", "draining", "healthy");
    List<BackendView> backends =
        IntStream.range(0, 30)
            .mapToObj(n ->
                new BackendView(
                    "",
                    n == 4 ? userText : "web-" + n,
                    "",
                    "",
                    states.get(Math.min(n, 2)),
                    n == 3 ? 5 : 1,
                    n > 2,
                    null,
                    null))
            .toList();
    return page(
        new ServiceView("api", "blue", "10.32.15.253", null, null, balancer, List.of(), null),
        new ServiceView(
            "web",
            "blue",
            "10.32.15.254",
            null,
            "fd00::ff7f",
            balancer,
            backends,
            List.of(
                new SplitGroupView("canary", 10, 0, List.of()),
                new SplitGroupView("stable", 90, 100, List.of()))));
  }

  @SafeVarargs
  private static <T> Page<T> page(T... rows) {
    List<T> all = new ArrayList<>();
    for (T row : rows) {
      all.add(row);
    }
    return Page.of(all, row -> row);
  }

  private static <T> T view(Map<String, Object> fields, Class<T> type) {
    return new ObjectMapper().convertValue(fields, type);
  }

  @Override
  public Optional<Object> discover(DiscoveryQuery query, String token) {
    return Optional.empty();
  }
}
