/** Docker's remote network and IPAM driver protocols. */
@NullMarked
package io.weft.runtimes.docker.plugin;

import org.jspecify.annotations.NullMarked;
