/** Request and response bodies. Their JSON keys and OpenAPI schema names are stable. */
@NullMarked
package io.weft.node.api.view;

import org.jspecify.annotations.NullMarked;
