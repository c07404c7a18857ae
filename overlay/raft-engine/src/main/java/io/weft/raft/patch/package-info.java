/** Build-time bytecode patches, one class per defect in Atomix 3.1.12. */
@NullMarked
package io.weft.raft.patch;

import org.jspecify.annotations.NullMarked;
