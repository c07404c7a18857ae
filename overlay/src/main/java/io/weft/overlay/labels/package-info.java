/** Derives services, Prometheus targets and Traefik's configuration from endpoint labels. */
@NullMarked
package io.weft.overlay.labels;

import org.jspecify.annotations.NullMarked;
