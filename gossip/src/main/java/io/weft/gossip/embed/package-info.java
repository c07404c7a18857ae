/** The embedding API. Start with {@link io.weft.gossip.embed.Membership}. */
@NullMarked
package io.weft.gossip.embed;

import org.jspecify.annotations.NullMarked;
