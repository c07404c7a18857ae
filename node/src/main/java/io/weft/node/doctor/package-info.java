/** Diagnoses whether Weft can run on this host, and suggests remedies. */
@org.jspecify.annotations.NullMarked
package io.weft.node.doctor;
