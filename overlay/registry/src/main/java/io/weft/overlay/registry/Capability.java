package io.weft.overlay.registry;

import java.util.stream.Stream;

/**
 * The features that each {@code FeatureLevel} enables. A released capability never changes its
 * level, and stays while the state machine needs it to replay old logs.
 */
public enum Capability {
  BASIC(1, "this command"),
  ADDRESS_LEASES(2, "an address outside this host's blocks"),
  RANGE_RETURNS(2, "returning unused addresses"),
  INTERNAL_NETWORKS(2, "network kind 'internal'"),
  POOL_NETWORKS(2, "network kind 'pool'"),
  KUBERNETES_POLICIES(2, "a Kubernetes NetworkPolicy"),
  SCTP_PORTS(2, "an SCTP port"),
  BALANCING(2, "a load-balanced service"),
  REVOCATION_TRACKING(2, "tracking the keys of revoked hosts"),
  MANIFESTS(3, "applying a manifest"),
  SERVICE_UPDATES(3, "changing a service"),
  LABEL_GROUPS(3, "defining services by labels"),
  COMPOSE_KEYS(3, "a Compose key"),
  PRESERVE_CLIENT(3, "--preserve-client"),
  PUBLISH_OPTIONS(3, "publishing on one address or on several ports"),
  MANY_POLICIES(3, "a batch of policies"),
  POLICY_AUDIT(3, "audit mode"),
  TEMPORARY_NETWORKS(3, "a temporary network"),
  BLOCK_HOLDS(3, "changing the hold on free blocks after a recovery"),
  ROLES(3, "a role, scope or ephemeral host"),
  CA_STANDBY(3, "a recovery host"),

  IPV6_PROXY(4, "publishing an IPv4 service on an IPv6 address"),
  ADOPTION(4, "--adopt"),
  SUBNET_POOL(4, "an automatic subnet smaller than a /16"),
  EGRESS_RULES(4, "egress in Weft's policy format"),
  DOMAIN_RULES(4, "a domain rule"),

  COMPOSE_ORIGINS(5, "a Compose project"),
  DNS_RECORDS(5, "a custom DNS record or forwarded zone"),
  DOCKER_INTERFACES(5, "setting docker-interfaces"),
  BANDWIDTH(5, "a network's bandwidth limit"),
  DOMAIN_GLOBS(5, "a wildcard inside a domain"),
  SERVICE_SPLITS(5, "a traffic split"),
  REJECTION(5, "'reject' in a policy"),
  TOKEN_EVICTION(5, "replacing a used-up join token"),
  KIND_UPDATES(5, "changing whether a network is internal"),

  DNS_TYPES(6, "this DNS record type, or a zone without server addresses"),
  HOST_LOCAL_NAMES(6, "declaring a host-local name"),
  ADDRESS_RANGES(6, "an IP range or auxiliary address"),
  RESTRICTED_DNS(6, "'restrictDns' in a policy"),
  PUBLISHED_FILTER(6, "'filterPublished' in a policy"),
  WORKLOAD_IDENTITIES(6, "a workload identity"),
  CONNECTION_LIMITS(6, "a connection limit"),
  HIDDEN_ADDRESSES(6, "docker-interfaces 'hidden'"),
  DOCKER_ROUTER(7, "the Docker router"),
  RESTORED_NETWORKS(7, "leasing in a network that a restore just created"),
  HOST_RULES(7, "a rule for the host"),
  POLICY_TESTS(7, "'tests' in a policy"),
  FINAL_DEPARTURES(7, "banning a departed host"),
  HOST_REPLACEMENT(7, "replacing a host");

  private final int level;
  private final String description;

  Capability(int level, String description) {
    this.level = level;
    this.description = description;
  }

  public int level() {
    return level;
  }

  /** The capability's name as the subject of an error message. */
  public String description() {
    return description;
  }

  /** Whether a cluster or a peer at this feature level has the capability. */
  public boolean availableAt(int featureLevel) {
    return featureLevel >= level;
  }

  /** This capability, or the one of the others that needs a higher level. */
  public Capability orHigher(Stream<Capability> others) {
    return others.reduce(this, (highest, next) -> next.level > highest.level ? next : highest);
  }
}
