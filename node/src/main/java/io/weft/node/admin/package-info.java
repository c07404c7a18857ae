/** The read-only HTTP server on the admin port. */
@NullMarked
package io.weft.node.admin;

import org.jspecify.annotations.NullMarked;
