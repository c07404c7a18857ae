/** The commands for workload identities. */
@NullMarked
package io.weft.node.cli.identities;

import org.jspecify.annotations.NullMarked;
