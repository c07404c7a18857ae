/** Works out what a write affects: the endpoints that its selectors match, and its warnings. */
@NullMarked
package io.weft.overlay.effect;

import org.jspecify.annotations.NullMarked;
