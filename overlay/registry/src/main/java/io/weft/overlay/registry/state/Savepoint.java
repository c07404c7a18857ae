package io.weft.overlay.registry.state;

import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import java.util.List;

/**
 * Undoes the current entry's changes to networks, services, policies, routes, DNS records and
 * identities, except for the removal of a network.
 */
public final class Savepoint {
  private final RegistryData data;
  private final PersistentMap<String, Service> services;
  private final PolicyIndex policies;
  private final long policyRevision;
  private final PersistentMap<ResourceId, DeclaredRoute> routes;
  private final PersistentMap<ResourceId, DnsRecordSet> dns;
  private final int dnsBytes;
  private final PersistentMap<String, WorkloadIdentity> identities;
  private final List<WorkloadRoot> workloadRoots;
  private final PersistentMap<ResourceId, String> owners;

  /** Must precede the entry's first change. */
  public Savepoint(RegistryData data) {
    this.data = data;
    services = data.services;
    policies = data.policies;
    policyRevision = data.policyRevision;
    routes = data.routes;
    dns = data.dns;
    dnsBytes = data.dnsBytes;
    identities = data.identities;
    workloadRoots = data.workloadRoots;
    owners = data.owners;
  }

  public void restore() {
    data.networks.undoChanges();
    data.services = services;
    data.policies = policies;
    data.policyRevision = policyRevision;
    data.routes = routes;
    data.dns = dns;
    data.dnsBytes = dnsBytes;
    data.identities = identities;
    data.workloadRoots = workloadRoots;
    data.owners = owners;
    data.changedByName.clear();
  }
}
