/** Control traffic through other members. See design/control-mesh.md. */
@NullMarked
package io.weft.overlay.agent.relay;

import org.jspecify.annotations.NullMarked;
