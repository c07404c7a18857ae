package io.weft.overlay.service;

import io.weft.overlay.registry.HealthCheck;
import java.net.InetAddress;

/** A request to run a check once, inside a local endpoint and against its own address. */
public record ProbeOrder(String endpointId, String netns, InetAddress address, HealthCheck check) {}
