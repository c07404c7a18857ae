/** Authorization and rate limits for peers' messages, by role. */
@NullMarked
package io.weft.overlay.agent.access;

import org.jspecify.annotations.NullMarked;
