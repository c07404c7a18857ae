package io.weft.overlay.registry;

import io.weft.overlay.input.Durations;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A SPIFFE identity for the endpoints that a selector matches. Images and workers set labels, so
 * the endpoint's host must be named too. An invalid one cannot be built.
 *
 * @param hosts names, ID prefixes or {@link #ADMINS}
 * @param files the owner of the PEM files that each named host writes; null for none
 * @param pins the host that each name meant when this was declared, since any host that joins later
 *     can choose the same name; empty outside the registry
 */
public record WorkloadIdentity(
    String name,
    String network,
    LabelSelector selector,
    List<String> hosts,
    long lifetimeMillis,
    @Nullable FileOwner files,
    SortedMap<String, NodeId> pins) {
  /** Stands for every admin in {@link #hosts}. No host can have this name. */
  public static final String ADMINS = "role=admin";

  public static final long DEFAULT_LIFETIME_MILLIS = 86_400_000;
  private static final long MIN_LIFETIME_MILLIS = 10_000;
  private static final long MAX_LIFETIME_MILLIS = 7 * DEFAULT_LIFETIME_MILLIS;
  private static final int MAX_HOSTS = 128;
  private static final int MAX_SELECTOR_LENGTH = 1_024;
  private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?");
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  /** A numeric user and group, as a container sees them. */
  public record FileOwner(int uid, int gid) {
    /** Reads UID or UID:GID. The group defaults to the same number. */
    public static FileOwner parse(String text) {
      if (!text.matches("[0-9]{1,9}(:[0-9]{1,9})?")) {
        throw new IllegalArgumentException(
            "files must be the container's numeric UID or UID:GID, such as 999:999");
      }
      String[] ids = text.split(":", -1);
      return new FileOwner(Integer.parseInt(ids[0]), Integer.parseInt(ids[ids.length - 1]));
    }

    @Override
    public String toString() {
      return uid + ":" + gid;
    }
  }

  public WorkloadIdentity {
    hosts = hosts.stream().distinct().sorted().toList();
    pins = Collections.unmodifiableSortedMap(new TreeMap<>(pins));
    require(
        NAME.matcher(name).matches(),
        "an identity's name has 1 to 63 lowercase letters, digits, '_' or '-', and begins and ends with a letter or digit");
    require(
        !selector.labels().isEmpty()
            && !selector.labels().containsKey("")
            && selector.expressions().isEmpty(),
        "an identity's selector needs a label, such as app=web");
    require(
        selector.toString().length() <= MAX_SELECTOR_LENGTH,
        "an identity's selector can have 1,024 characters; use fewer labels");
    require(
        hosts.size() <= MAX_HOSTS, "an identity can name 128 hosts; use role=admin, or split it");
    require(
        hosts.stream().allMatch(host -> host.equals(ADMINS) || HOST.matcher(host).matches()),
        "each host must be a host's name or ID, or role=admin for all admins");
    require(
        lifetimeMillis >= MIN_LIFETIME_MILLIS && lifetimeMillis <= MAX_LIFETIME_MILLIS,
        "lifetime must be from 10s to 168h");
  }

  /** An identity as a user declares it. */
  public WorkloadIdentity(
      String name,
      String network,
      LabelSelector selector,
      List<String> hosts,
      long lifetimeMillis,
      @Nullable FileOwner files) {
    this(name, network, selector, hosts, lifetimeMillis, files, new TreeMap<>());
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  public static long parseLifetime(String text) {
    return Durations.millis(text)
        .orElseThrow(() -> new IllegalArgumentException("lifetime must be a duration such as 24h"));
  }

  public static ResourceId id(String name) {
    return new ResourceId(ResourceId.Kind.IDENTITY, name);
  }

  public ResourceId id() {
    return id(name);
  }

  /** The SPIFFE ID of a cluster's trust domain, which has no path. */
  public static String trustDomain(String cluster) {
    return "spiffe://" + cluster.toLowerCase(Locale.ROOT);
  }

  public String spiffeId(String cluster) {
    return trustDomain(cluster) + "/" + name;
  }

  /** Whether an endpoint's network and labels match. Its host must also be {@link #permits}ted. */
  public boolean selects(String networkName, Map<String, String> labels) {
    return network.equals(networkName) && selector.matches(labels);
  }

  /** Whether a host may hold this identity's key. */
  public boolean permits(RegistryView registry, NodeId host) {
    return registry.host(host).filter(this::permits).isPresent();
  }

  public boolean permits(Host host) {
    return host.state() == HostState.ACTIVE
        && (pins.containsValue(host.id()) || (hosts.contains(ADMINS) && !host.grant().isWorker()))
        && host.grant().scope().allowsNetwork(network);
  }

  public WorkloadIdentity withPins(SortedMap<String, NodeId> next) {
    return new WorkloadIdentity(name, network, selector, hosts, lifetimeMillis, files, next);
  }

  /**
   * The declaration that is still in force. It omits the ephemeral hosts that are gone, so that
   * applying the original again pins their successors.
   */
  public WorkloadIdentity declared(RegistryView registry) {
    List<String> current =
        hosts.stream()
            .filter(host ->
                Optional.ofNullable(pins.get(host))
                    .flatMap(registry::host)
                    .filter(pinned ->
                        pinned.state() != HostState.ACTIVE
                            && !pinned.isOut(registry.featureLevel()))
                    .isEmpty())
            .toList();
    return new WorkloadIdentity(name, network, selector, current, lifetimeMillis, files);
  }

  /**
   * Whether a name in {@link #hosts} means this host, or has its name and a restore left it without
   * one.
   */
  public boolean means(String named, Host host) {
    return pins.containsKey(named) ? host.id().equals(pins.get(named)) : named.equals(host.name());
  }

  public boolean names(Host host) {
    return hosts.stream().anyMatch(named -> means(named, host));
  }

  /** The declaration for the hosts that are still members. */
  public WorkloadIdentity withoutDeparted(RegistryView registry) {
    List<String> current =
        hosts.stream()
            .filter(host ->
                host.equals(ADMINS) || (pins.containsKey(host) && registry.active(pins.get(host))))
            .toList();
    return new WorkloadIdentity(name, network, selector, current, lifetimeMillis, files);
  }
}
