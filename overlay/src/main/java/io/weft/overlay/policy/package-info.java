/** Plans network policy for the data plane, and explains its verdicts. */
@NullMarked
package io.weft.overlay.policy;

import org.jspecify.annotations.NullMarked;
