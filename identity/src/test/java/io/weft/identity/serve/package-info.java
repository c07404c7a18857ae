/** Tests of the Workload API and the files. */
@NullMarked
package io.weft.identity.serve;

import org.jspecify.annotations.NullMarked;
