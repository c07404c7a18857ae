/** Load balancing in the host's kernel. See docs/internals/services.md. */
@NullMarked
package io.weft.hostnet.service;

import org.jspecify.annotations.NullMarked;
