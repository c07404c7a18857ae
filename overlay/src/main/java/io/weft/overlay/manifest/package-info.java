/** Compares declared resources with the registry. See docs/guides/apply.md. */
@NullMarked
package io.weft.overlay.manifest;

import org.jspecify.annotations.NullMarked;
