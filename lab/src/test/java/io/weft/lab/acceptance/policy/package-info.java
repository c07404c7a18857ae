/** Policy from manifest to packet, in the real kernel and without agents. */
@NullMarked
package io.weft.lab.acceptance.policy;

import org.jspecify.annotations.NullMarked;
