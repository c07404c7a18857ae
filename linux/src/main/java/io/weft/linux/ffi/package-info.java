/**
 * Bindings to libc through the foreign function API, with errno. Independent of tunnels, netlink
 * and packet formats.
 */
@NullMarked
package io.weft.linux.ffi;

import org.jspecify.annotations.NullMarked;
