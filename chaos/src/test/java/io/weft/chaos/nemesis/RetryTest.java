package io.weft.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import org.junit.jupiter.api.Test;

class RetryTest {
  @Test
  void anAgentThatDoesNotAnswerYetIsAskedAgain() {
    int[] asked = {0};
    Retry.until(
        "it answers",
        () -> {
          if (++asked[0] < 3) {
            throw new ApiException(ErrorKind.UNREACHABLE, "no agent");
          }
          return true;
        });
    assertThat(asked[0]).isEqualTo(3);
  }
}
