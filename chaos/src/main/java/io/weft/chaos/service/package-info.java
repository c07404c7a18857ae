/** Runs against an existing cluster, which must be left unchanged (design/chaos.md). */
@NullMarked
package io.weft.chaos.service;

import org.jspecify.annotations.NullMarked;
