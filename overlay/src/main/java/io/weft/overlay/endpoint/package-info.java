/**
 * The lifecycle of this host's endpoints, without I/O. {@code weft attach}, {@code weft expose} and
 * the Docker driver are adapters over {@link io.weft.overlay.endpoint.EndpointRequest}.
 */
@NullMarked
package io.weft.overlay.endpoint;

import org.jspecify.annotations.NullMarked;
