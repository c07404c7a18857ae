/** API operations for services. */
@NullMarked
package io.weft.node.resource.services;

import org.jspecify.annotations.NullMarked;
