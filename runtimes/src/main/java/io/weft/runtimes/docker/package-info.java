/**
 * Docker's remote network and IPAM driver, and the controllers that keep the local engine and Weft
 * in step. See docs/guides/docker.md.
 */
@NullMarked
package io.weft.runtimes.docker;

import org.jspecify.annotations.NullMarked;
