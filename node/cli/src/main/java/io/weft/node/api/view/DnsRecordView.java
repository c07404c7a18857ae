package io.weft.node.api.view;

import java.util.List;

/**
 * A network's custom DNS records of one name and type, or a zone that it forwards.
 *
 * @param id NETWORK/NAME/TYPE
 * @param type a record type, SCOPE, or FORWARD for a zone, whose values are its servers
 */
public record DnsRecordView(
    String id, String network, String name, String type, List<String> values) {}
