/**
 * ESP (RFC 4303) with AES-256-GCM (RFC 4106), extended sequence numbers and replay protection. No
 * sockets, threads or clocks.
 */
@NullMarked
package io.weft.vxlan.esp;

import org.jspecify.annotations.NullMarked;
