/** The agent's Kubernetes mode; see design/kubernetes.md. */
@NullMarked
package io.weft.kubernetes;

import org.jspecify.annotations.NullMarked;
