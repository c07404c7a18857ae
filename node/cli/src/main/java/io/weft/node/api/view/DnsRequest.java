package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes a name's custom DNS records.
 *
 * @param action "add", "set" or "remove"
 * @param type null to remove every type
 * @param values empty to remove every value
 */
public record DnsRequest(
    String action, String network, String name, @Nullable String type, List<String> values) {}
