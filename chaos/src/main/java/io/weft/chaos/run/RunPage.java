package io.weft.chaos.run;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The data for a run's HTML report.
 *
 * @param seed as text, because JavaScript numbers cannot hold 64 bits
 * @param files by name, the last lines of the history and of each log
 */
record RunPage(
    RunSummary summary,
    String seed,
    List<RoundResult> rounds,
    Timeline.View timeline,
    SortedMap<String, List<String>> files) {
  private static final int HISTORY_BYTES = 1 << 20;
  private static final int LOG_BYTES = 1 << 16;

  static RunPage of(RunDirectory folder) throws IOException {
    RunSummary summary = folder.summary();
    List<RoundResult> rounds = folder.rounds();
    int parts = folder.parts();
    Timeline timeline = new Timeline(summary.seconds());
    for (int part = 1; part <= parts; part++) {
      timeline.beginPart();
      folder.histories(part, timeline::add);
    }
    // A round that does not hold is the last of its part.
    int shown =
        rounds.stream()
            .filter(round -> !round.holds())
            .mapToInt(RoundResult::part)
            .findFirst()
            .orElse(parts);
    return new RunPage(
        summary, Long.toString(summary.seed()), rounds, timeline.view(), ends(folder.part(shown)));
  }

  private static SortedMap<String, List<String>> ends(Path part) throws IOException {
    SortedMap<String, List<String>> ends = new TreeMap<>();
    if (Files.isDirectory(part)) {
      try (Stream<Path> files = Files.list(part)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String name = part.getFileName() + "/" + file.getFileName();
          ends.put(name, end(file, name.endsWith(".log") ? LOG_BYTES : HISTORY_BYTES));
        }
      }
    }
    return ends;
  }

  private static List<String> end(Path file, int bytes) throws IOException {
    long before = Math.max(0, Files.size(file) - bytes);
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(before);
      return new String(in.readNBytes(bytes), StandardCharsets.UTF_8)
          .lines()
          .skip(before > 0 ? 1 : 0)
          .toList();
    }
  }
}
