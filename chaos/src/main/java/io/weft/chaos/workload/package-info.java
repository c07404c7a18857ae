/** Client operations during faults, and their checkers. */
@NullMarked
package io.weft.chaos.workload;

import org.jspecify.annotations.NullMarked;
