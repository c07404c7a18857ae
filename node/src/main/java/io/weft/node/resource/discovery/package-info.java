/** HTTP discovery for Prometheus and Traefik. */
@NullMarked
package io.weft.node.resource.discovery;

import org.jspecify.annotations.NullMarked;
