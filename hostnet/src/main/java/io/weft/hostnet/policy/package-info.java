/** Enforces network policy and source checks on the host; see design/policy.md. */
@NullMarked
package io.weft.hostnet.policy;

import org.jspecify.annotations.NullMarked;
