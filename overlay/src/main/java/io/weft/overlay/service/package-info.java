/** Chooses and weights the backends of load-balanced services. See design/services.md. */
@NullMarked
package io.weft.overlay.service;

import org.jspecify.annotations.NullMarked;
