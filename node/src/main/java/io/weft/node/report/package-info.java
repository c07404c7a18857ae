/** Support bundles, and the redaction of secrets. */
@NullMarked
package io.weft.node.report;

import org.jspecify.annotations.NullMarked;
