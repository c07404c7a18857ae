/** Join tokens, which admit a new host and pin the cluster's CA. */
@NullMarked
package io.weft.security.token;

import org.jspecify.annotations.NullMarked;
