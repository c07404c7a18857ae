package io.weft.node.api.view;

import java.util.List;

/** DNS record sets, ordered by ID. */
public record DnsRecordsView(List<DnsRecordView> records, boolean stale, long ageSeconds)
    implements RegistryRead {}
