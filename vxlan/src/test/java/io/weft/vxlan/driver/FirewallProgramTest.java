package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirewallProgramTest {
  @Test
  void aHungProgramIsGivenUpEvenIfItsChildHoldsTheOutputOpen() {
    FirewallProgram wrapper = new FirewallProgram(Path.of("/bin/sh"));
    assertThatThrownBy(() -> wrapper.run(List.of("-c", "sleep 600; true"), Duration.ofSeconds(1)))
        .isInstanceOf(InterruptedIOException.class)
        .hasMessage("sh did not finish in 1 s");
  }
}
