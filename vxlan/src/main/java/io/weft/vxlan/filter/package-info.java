/** Network policy in the kernel: a stateful filter inside the namespace of each endpoint. */
@NullMarked
package io.weft.vxlan.filter;

import org.jspecify.annotations.NullMarked;
