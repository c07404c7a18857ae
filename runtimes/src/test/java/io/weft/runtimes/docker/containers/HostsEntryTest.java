package io.weft.runtimes.docker.containers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weft.runtimes.docker.engine.Engine;
import io.weft.testing.ChownOnly;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostsEntryTest {
  private static final String LINE = "10.1.0.2\tdb.example.test db\n";

  @TempDir private Path directory;

  @Test
  void changesOnlyItsOwnLineAndKeepsTheInode() throws IOException {
    String text = "ÿ\0\r\n#::ffff:" + LINE + "1" + LINE + "%s::ffff:10.1.0.2\tmine";
    Path file = write(text.formatted("::ffff:" + LINE));
    Path mounted = Files.createLink(directory.resolve("mounted"), file);
    entry(file).unmap();
    entry(file).addIfMissing();
    assertThat(mounted).content(ISO_8859_1).isEqualTo(text.formatted(LINE));
    entry(file).remove();
    assertThat(mounted).content(ISO_8859_1).isEqualTo(text.formatted(""));
    entry(file).addIfMissing();
    assertThat(mounted).content(ISO_8859_1).isEqualTo(text.formatted("") + "\n" + LINE);
  }

  @Test
  void refusesLinksAndHugeFiles() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), write(""));
    assertThatIOException().isThrownBy(entry(link)::addIfMissing).withMessageContaining("regular");
    Path huge = write("#".repeat(HostsEntry.MAX_FILE_BYTES + 1));
    assertThatIOException().isThrownBy(entry(huge)::addIfMissing).withMessageContaining("1 MiB");
  }

  @Test
  @Tag("ci")
  void editsTheFileOfARemappedRoot() throws Exception {
    Path file = write("::ffff:" + LINE);
    Prerequisite.NETNS.require(Files.getAttribute(file, "unix:uid").equals(0), "needs root");
    Files.setAttribute(file, "unix:uid", 200_000);
    ChownOnly.run(Unmapping.class, file);
    assertThat(file).hasContent(LINE);
    assertThat(Files.getAttribute(file, "unix:uid")).isEqualTo(200_000);
  }

  static final class Unmapping {
    private Unmapping() {}

    public static void main(String[] args) throws IOException {
      entry(Path.of(args[0])).unmap();
    }
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("hosts"), text, ISO_8859_1);
  }

  private static HostsEntry entry(Path file) {
    var config =
        Engine.JSON.createObjectNode().put("Hostname", "db").put("Domainname", "example.test");
    return HostsEntry.of(file, config, InetAddress.ofLiteral("10.1.0.2"));
  }
}
