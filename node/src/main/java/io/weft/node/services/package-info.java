/** The I/O of load-balanced services: the kernel's rules and health probes. */
@NullMarked
package io.weft.node.services;

import org.jspecify.annotations.NullMarked;
