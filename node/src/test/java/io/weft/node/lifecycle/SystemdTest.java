package io.weft.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdTest {
  @Test
  void theUnitOfACopiedPrefixStartsTheCopy(@TempDir Path directory) throws IOException {
    Path unit =
        Files.copy(
            Path.of("src/main/packaging/systemd/weft.service"), directory.resolve("weft.service"));
    for (String prefix : new String[] {"copy", "copy of the copy"}) {
      Path launcher = Files.createDirectory(directory.resolve(prefix)).resolve("weft");
      Systemd.retarget(unit, Files.createFile(launcher));
      assertThat(Files.readAllLines(unit))
          .filteredOn(line -> line.startsWith("ExecStart="))
          .containsExactly("ExecStart=\"" + launcher + "\" agent");
    }
  }
}
