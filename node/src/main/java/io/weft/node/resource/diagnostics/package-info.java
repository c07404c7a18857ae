/** The agent's internals, for support bundles. */
@NullMarked
package io.weft.node.resource.diagnostics;

import org.jspecify.annotations.NullMarked;
