/**
 * The connectivity test. One agent runs a {@code Verification}, and each tested host serves its
 * requests from a {@code Fixture}.
 */
@NullMarked
package io.weft.node.resource.verify;

import org.jspecify.annotations.NullMarked;
