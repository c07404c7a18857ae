/**
 * Decides which hosts are lost and who recovers the registry, with the Kubernetes API server as the
 * arbiter (design/kubernetes.md). No I/O, so the simulator runs it too.
 */
@NullMarked
package io.weft.overlay.arbiter;

import org.jspecify.annotations.NullMarked;
