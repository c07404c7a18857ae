/** What peers may send, by role, and at what rate. */
@NullMarked
package io.weft.overlay.agent.access;

import org.jspecify.annotations.NullMarked;
