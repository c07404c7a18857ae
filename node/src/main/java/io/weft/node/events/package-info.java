/** The event log and the audit trail. */
@NullMarked
package io.weft.node.events;

import org.jspecify.annotations.NullMarked;
