package io.weft.hostnet.policy;

import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.Table;
import java.util.concurrent.TimeUnit;

/** A snapshot of the kernel's grants, for a process other than the agent. */
public final class InstalledGrants {
  private final GrantRecords records;

  public InstalledGrants(Nftables nftables) {
    records =
        new GrantRecords(
            nftables.elements(
                Table.bridge(PolicyTables.PLAIN), set -> set.startsWith(GrantRecords.PREFIX)));
  }

  /** Whether every address of the answer stays permitted for its TTL. */
  public boolean covers(long now, DomainGrants.Answer answer) {
    long needed = TimeUnit.SECONDS.toNanos(answer.ttlSeconds());
    return answer.endpointIds().stream()
        .map(records::of)
        .anyMatch(
            expiries ->
                answer.addresses().stream()
                    .allMatch(
                        ip ->
                            expiries.getOrDefault(new DnsGrant(answer.name(), ip), now) - now
                                > needed));
  }
}
