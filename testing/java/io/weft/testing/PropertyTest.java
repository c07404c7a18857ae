package io.weft.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ArgumentsSource;

/**
 * A test, parameterized by seed, that runs many times on generated {@link Inputs}.
 *
 * <pre>
 * &#64;PropertyTest(tries = 200)
 * void decodingReversesEncoding(Inputs inputs) {
 *   byte[] payload = inputs.get("payload", Gen.bytes(0, 1300));
 *   assertThat(decode(encode(payload))).isEqualTo(payload);
 * }
 * </pre>
 *
 * <p>A failure reports the seed and the inputs, which are not shrunk. A try that fails a JUnit
 * assumption is replaced by another. All tries of a seed share one test instance.
 *
 * <p>Two environment variables control a run. They have no {@code WEFT_} prefix because agents
 * started by tests read such variables as configuration.
 *
 * <ul>
 *   <li>{@code PROPERTY_SEED}: comma-separated seeds, each an integer or {@code random}. Default 1.
 *   <li>{@code PROPERTY_SCALE}: multiplies the number of tries. Without it, a test makes a tenth of
 *       them; see {@link Tries}.
 * </ul>
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("property")
@ParameterizedTest(name = "{0}")
@ArgumentsSource(PropertyRunner.class)
@ExtendWith(PropertyRunner.class)
public @interface PropertyTest {
  /** The full number of tries for each seed. */
  int tries() default 1_000;
}
