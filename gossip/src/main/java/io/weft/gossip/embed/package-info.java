/** The embedding API. Start with {@link io.weft.gossip.embed.Membership}. */
@NullMarked
@PublicApi
package io.weft.gossip.embed;

import io.weft.security.PublicApi;
import org.jspecify.annotations.NullMarked;
