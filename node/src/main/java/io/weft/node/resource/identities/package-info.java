/** The API of workload identities. */
@NullMarked
package io.weft.node.resource.identities;

import org.jspecify.annotations.NullMarked;
