/** Commands that start, enroll and remove hosts. */
@NullMarked
package io.weft.node.cli.host;

import org.jspecify.annotations.NullMarked;
