/** Policy from manifest to packet, in the real kernel and without agents. */
@NullMarked
package io.weft.node.policy;

import org.jspecify.annotations.NullMarked;
