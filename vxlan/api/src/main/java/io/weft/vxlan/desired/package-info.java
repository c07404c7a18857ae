/** The desired state of one host's data plane, as plain records that never touch the kernel. */
@NullMarked
package io.weft.vxlan.desired;

import org.jspecify.annotations.NullMarked;
