package io.weft.chaos.cluster;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/** Copies agents' logs incrementally, since several runs may share a cluster. */
public final class LogCollector {
  private final Map<Path, Long> kept = new HashMap<>();

  /** Appends a log's new output to its copy. Does nothing if the log does not exist. */
  public void keep(Path log, Path copy) throws IOException {
    if (!Files.exists(log)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(log);
        OutputStream out =
            Files.newOutputStream(copy, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      channel.position(kept.getOrDefault(log, 0L));
      Channels.newInputStream(channel).transferTo(out);
      kept.put(log, channel.position());
    }
  }
}
