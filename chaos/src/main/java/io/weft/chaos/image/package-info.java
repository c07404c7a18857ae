/**
 * Makes the image that agents run in: the project's jars and busybox, on a public base or, without
 * a registry, on a linked Java runtime and the few shared libraries that it needs.
 */
@NullMarked
package io.weft.chaos.image;

import org.jspecify.annotations.NullMarked;
