/** Connects the endpoint lifecycle to the cluster, and maintains its leases. */
@NullMarked
package io.weft.overlay.agent.endpoints;

import org.jspecify.annotations.NullMarked;
