/** Reports the state of policy enforcement. */
@NullMarked
package io.weft.overlay.agent.policy;

import org.jspecify.annotations.NullMarked;
