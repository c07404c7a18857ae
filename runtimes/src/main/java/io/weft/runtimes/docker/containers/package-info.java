/** Follows the containers behind endpoints: their sandboxes, names, labels and health. */
@NullMarked
package io.weft.runtimes.docker.containers;

import org.jspecify.annotations.NullMarked;
