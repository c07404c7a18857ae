/** The agent's Kubernetes mode; see docs/internals/kubernetes.md. */
@NullMarked
package io.weft.kubernetes;

import org.jspecify.annotations.NullMarked;
