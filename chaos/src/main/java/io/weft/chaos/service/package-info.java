/** Runs against an existing cluster, which must be left unchanged (docs/internals/chaos.md). */
@NullMarked
package io.weft.chaos.service;

import org.jspecify.annotations.NullMarked;
