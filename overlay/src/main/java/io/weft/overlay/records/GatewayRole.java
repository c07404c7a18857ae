package io.weft.overlay.records;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.proto.Gateway;
import java.util.Comparator;
import java.util.List;

/**
 * Why a host routes for a network. An endpoint with a role has no port: its addresses are on the
 * bridge.
 *
 * @param defaultRoute whether it is the default route of CNI and netavark containers
 * @param pinned whether it stays so without any
 * @param publishes whether services' published ports use it
 * @param exportTable the kernel routing table that gets the host's blocks, or 0
 * @param docker whether it is the default route of Docker containers. Unlike {@code defaultRoute},
 *     this opens nothing to the network's other endpoints, or to the host
 */
public record GatewayRole(
    boolean defaultRoute,
    boolean pinned,
    boolean publishes,
    List<Advertisement> routes,
    int exportTable,
    boolean docker) {
  public static final GatewayRole UNUSED =
      new GatewayRole(false, false, false, List.of(), 0, false);
  public static final int MAX_ROUTES = 64;

  /**
   * A subnet behind the host.
   *
   * @param metric the lowest wins among hosts, and then the earliest {@code sinceMillis}
   * @param direct whether the host has a specific route there, on a link that is up
   */
  public record Advertisement(
      IpPrefix subnet, int metric, boolean masquerade, long sinceMillis, boolean direct) {
    public static final Comparator<Advertisement> BEST_FIRST =
        Comparator.comparing((Advertisement route) -> !route.direct())
            .thenComparingInt(Advertisement::metric)
            .thenComparingLong(Advertisement::sinceMillis);

    /** Stands for the time of a route from the registry, which has none. */
    private static final long DECLARED = 1;

    public static Advertisement declared(IpPrefix subnet, int metric, boolean masquerade) {
      return new Advertisement(subnet, metric, masquerade, DECLARED, false);
    }

    public boolean isDeclared() {
      return sinceMillis == DECLARED;
    }
  }

  public GatewayRole {
    routes = routes.stream().sorted(Comparator.comparing(Advertisement::subnet)).toList();
  }

  public GatewayRole withDefaultRoute(boolean wanted) {
    return new GatewayRole(wanted || pinned, pinned, publishes, routes, exportTable, docker);
  }

  public GatewayRole withDocker(boolean wanted) {
    return new GatewayRole(defaultRoute, pinned, publishes, routes, exportTable, wanted);
  }

  public GatewayRole pin() {
    return new GatewayRole(true, true, publishes, routes, exportTable, docker);
  }

  public GatewayRole publishing(boolean wanted) {
    return new GatewayRole(defaultRoute, pinned, wanted, routes, exportTable, docker);
  }

  public GatewayRole withRoutes(List<Advertisement> others) {
    return new GatewayRole(defaultRoute, pinned, publishes, others, exportTable, docker);
  }

  /** Updates which subnets are direct, given the destinations of the host's working routes. */
  public GatewayRole reaching(List<IpPrefix> hostRoutes) {
    return withRoutes(
        routes.stream()
            .map(r ->
                new Advertisement(
                    r.subnet(),
                    r.metric(),
                    r.masquerade(),
                    r.sinceMillis(),
                    hostRoutes.stream().anyMatch(r.subnet()::overlaps)))
            .toList());
  }

  /** Whether a masqueraded subnet overlaps one that is not. */
  public boolean mixesMasquerade() {
    return routes.stream()
        .anyMatch(a ->
            routes.stream()
                .anyMatch(
                    b -> a.masquerade() != b.masquerade() && a.subnet().overlaps(b.subnet())));
  }

  public GatewayRole exportingTo(int table) {
    return new GatewayRole(defaultRoute, pinned, publishes, routes, table, docker);
  }

  Gateway toProto() {
    Gateway.Builder proto =
        Gateway.newBuilder()
            .setDefaultRoute(defaultRoute)
            .setPinned(pinned)
            .setDocker(docker)
            .setPublishes(publishes)
            .setExportTable(exportTable);
    for (Advertisement route : routes) {
      proto.addRoutes(
          Gateway.Route.newBuilder()
              .setSubnet(route.subnet().toString())
              .setMetric(route.metric())
              .setMasquerade(route.masquerade())
              .setSinceMillis(route.sinceMillis())
              .setDirect(route.direct()));
    }
    return proto.build();
  }

  /** Throws IllegalArgumentException for an invalid subnet. */
  static GatewayRole fromProto(Gateway proto) {
    return new GatewayRole(
        proto.getDefaultRoute(),
        proto.getPinned(),
        proto.getPublishes(),
        proto.getRoutesList().stream()
            .limit(MAX_ROUTES)
            .map(r ->
                new Advertisement(
                    IpPrefix.parseSubnet(r.getSubnet()),
                    r.getMetric(),
                    r.getMasquerade(),
                    r.getSinceMillis(),
                    r.getDirect()))
            .toList(),
        proto.getExportTable(),
        proto.getDocker());
  }
}
