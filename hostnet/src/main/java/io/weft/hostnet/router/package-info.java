/** The namespace that stands in for Docker containers on docker_gwbridge. See design/router.md. */
@NullMarked
package io.weft.hostnet.router;

import org.jspecify.annotations.NullMarked;
