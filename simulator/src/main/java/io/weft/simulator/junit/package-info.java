/** Simulated runs as JUnit tests, for those who embed Weft. */
@NullMarked
@PublicApi
package io.weft.simulator.junit;

import io.weft.security.PublicApi;
import org.jspecify.annotations.NullMarked;
