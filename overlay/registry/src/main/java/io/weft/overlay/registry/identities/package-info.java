/** The commands and rules of workload identities. */
@NullMarked
package io.weft.overlay.registry.identities;

import org.jspecify.annotations.NullMarked;
