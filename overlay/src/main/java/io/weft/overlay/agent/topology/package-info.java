/** Which peers a host keeps links to: all in a small cluster, a bounded set in a large one. */
@NullMarked
package io.weft.overlay.agent.topology;

import org.jspecify.annotations.NullMarked;
