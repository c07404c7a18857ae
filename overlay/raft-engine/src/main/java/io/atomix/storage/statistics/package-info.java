/** Replaces Atomix's storage statistics with fixed values. */
@NullMarked
package io.atomix.storage.statistics;

import org.jspecify.annotations.NullMarked;
