/** This host's view of the cluster: gossiped records and the registry replica. */
@NullMarked
package io.weft.overlay.agent.state;

import org.jspecify.annotations.NullMarked;
