package io.weft.node.api.view;

/** Exports this host's blocks of a network to a kernel routing table. */
public record ExportRequest(String network, int table) {}
