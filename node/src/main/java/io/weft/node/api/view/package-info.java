/** The objects of the API, with the JSON keys of the interface contract. */
@NullMarked
@PublicApi
package io.weft.node.api.view;

import io.weft.security.PublicApi;
import org.jspecify.annotations.NullMarked;
