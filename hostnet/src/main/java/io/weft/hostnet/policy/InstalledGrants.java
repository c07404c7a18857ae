package io.weft.hostnet.policy;

import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.Table;
import java.util.List;

/** A snapshot of the kernel's grants, for a process other than the agent. */
public final class InstalledGrants {
  private final GrantRecords records;

  public InstalledGrants(Nftables nftables) {
    records =
        new GrantRecords(
            nftables.elements(
                Table.bridge(PolicyTables.PLAIN), set -> set.startsWith(GrantRecords.PREFIX)));
  }

  /** Whether the endpoint is under domain rules. */
  public boolean restricts(String endpointId) {
    return records.has(endpointId);
  }

  /** Whether every address of the answer is permitted. Only an agent removes expired grants. */
  public boolean contains(DomainGrants.Answer answer) {
    List<DnsGrant> needed =
        answer.addresses().stream().map(ip -> new DnsGrant(answer.name(), ip)).toList();
    return answer.endpointIds().stream()
        .anyMatch(id -> records.of(id).keySet().containsAll(needed));
  }
}
