/** Runs rounds, and stores and summarizes their results. */
@NullMarked
package io.weft.chaos.run;

import org.jspecify.annotations.NullMarked;
