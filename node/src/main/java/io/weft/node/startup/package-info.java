/** Build-time tools that shorten JVM startup. */
@NullMarked
package io.weft.node.startup;

import org.jspecify.annotations.NullMarked;
