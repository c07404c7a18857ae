/** Delivers the core's certificates to workloads, through the Workload API and as files. */
@NullMarked
package io.weft.identity.serve;

import org.jspecify.annotations.NullMarked;
