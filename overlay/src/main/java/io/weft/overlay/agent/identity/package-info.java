/** Keeps copies of a data directory from acting as one host (docs/internals/identity.md). */
@NullMarked
package io.weft.overlay.agent.identity;

import org.jspecify.annotations.NullMarked;
