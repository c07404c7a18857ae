/**
 * A cluster in service, which a run has not made and must leave as it found it
 * (docs/internals/chaos.md).
 */
@NullMarked
package io.weft.chaos.service;

import org.jspecify.annotations.NullMarked;
