/** Keeps copies of a data directory from acting as one host (design/identity.md). */
@NullMarked
package io.weft.overlay.agent.identity;

import org.jspecify.annotations.NullMarked;
