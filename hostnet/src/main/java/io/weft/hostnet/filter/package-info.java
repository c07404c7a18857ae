/** Network policy in the kernel: a stateful filter inside the namespace of each endpoint. */
@NullMarked
package io.weft.hostnet.filter;

import org.jspecify.annotations.NullMarked;
