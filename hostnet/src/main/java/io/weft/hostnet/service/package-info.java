/** Load balancing in the host's kernel. See design/services.md. */
@NullMarked
package io.weft.hostnet.service;

import org.jspecify.annotations.NullMarked;
