/** Enforces workers' scopes, and expires ephemeral hosts. */
@NullMarked
package io.weft.overlay.agent.scopes;

import org.jspecify.annotations.NullMarked;
