package io.weft.linux.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessArgumentsTest {
  private static List<String> read(Path process, String bytes) throws IOException {
    Files.writeString(process.resolve("cmdline"), bytes, ISO_8859_1);
    return ProcessArguments.of(process);
  }

  @Test
  void anyCommandLineCanBeRead(@TempDir Path process) throws IOException {
    assertThat(read(process, "a\0\0Malm\303\266\0\0")).containsExactly("a", "", "Malmö", "");
    assertThat(read(process, "dockerd\0\366\0-D\0")).containsExactly("dockerd", "\uFFFD", "-D");
    assertThat(read(process, "nginx: worker")).containsExactly("nginx: worker");
    assertThat(read(process, "")).containsExactly("");
  }
}
