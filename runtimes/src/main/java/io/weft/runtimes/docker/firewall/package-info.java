/**
 * Finds the host's firewall, NAT and routing rules that apply to only one of a container's two ways
 * out: {@code docker_gwbridge} and Weft's gateway.
 */
@NullMarked
package io.weft.runtimes.docker.firewall;

import org.jspecify.annotations.NullMarked;
