package io.weft.chaos.run;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.simulator.history.HistoryCodec;
import io.weft.simulator.history.MalformedHistoryException;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import io.weft.simulator.history.RoundMark;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A run's files. They are written after each round, so an interruption loses at most one round.
 *
 * <pre>
 * run.json              the plan
 * rounds.jsonl          one line per round, across all parts
 * report.html           the HTML report
 * commands.log          the output of the operator's commands on a live cluster
 * part-N/history.jsonl  client operations and faults
 * part-N/error.txt      the harness error that prevented a round, if any
 * part-N/HOST.log       the agents' logs
 * </pre>
 */
public final class RunDirectory {

  /** Reads and writes the records of stored runs. */
  public static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          // Runs of earlier releases lack the numbers and flags that were added since.
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  private static final String PLAN = "run.json";
  private static final String ROUNDS = "rounds.jsonl";
  private static final String LOCK = ".lock";
  private static final String PART = "part-";
  private static final String ERROR = "error.txt";
  private static final String HISTORY = "history.jsonl";

  private final Path path;

  private RunDirectory(Path path) {
    this.path = path;
  }

  /**
   * Creates the directory of a new run.
   *
   * @throws ApiException of kind USAGE if the path is already in use
   */
  public static RunDirectory create(Path path, RunPlan plan) throws IOException {
    if (Files.exists(path)) {
      throw new ApiException(
          ErrorKind.USAGE,
          Files.isRegularFile(path.resolve(PLAN))
              ? path + " already exists: use another --dir, or continue with --resume " + path
              : path + " already exists and contains no run: use a new --dir");
    }
    Files.createDirectories(path);
    RunDirectory folder = new RunDirectory(path);
    folder.write(plan);
    return folder;
  }

  /**
   * Opens the directory of an existing run.
   *
   * @throws ApiException of kind USAGE when there is none
   */
  public static RunDirectory open(Path path) {
    if (!Files.isRegularFile(path.resolve(PLAN))) {
      throw new ApiException(
          ErrorKind.USAGE,
          path
              + " contains no run: specify a directory created by 'weft chaos run', or a run of a"
              + " matrix, such as DIR/names/kill-one");
    }
    return new RunDirectory(path);
  }

  /** The path of the run's directory. */
  public Path path() {
    return path;
  }

  /** The log of the operator's stop and start commands. */
  public Path commandsLog() {
    return path.resolve("commands.log");
  }

  /**
   * Locks the directory until the result is closed or the process exits.
   *
   * @return null if another process holds the lock
   */
  public @Nullable Closeable claim() throws IOException {
    FileChannel channel =
        FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (channel.tryLock() == null) {
      channel.close();
      return null;
    }
    return channel;
  }

  /** Sets the total number of rounds. */
  public void resize(int rounds) throws IOException {
    write(plan().withRounds(rounds));
  }

  private void write(RunPlan plan) throws IOException {
    Path next = path.resolve(PLAN + ".new");
    Files.deleteIfExists(next);
    append(next, JSON.writeValueAsString(plan) + "\n");
    Files.move(next, path.resolve(PLAN), StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Reads the run's plan.
   *
   * @throws ApiException of kind USAGE when its file is damaged
   */
  public RunPlan plan() throws IOException {
    Path file = path.resolve(PLAN);
    try {
      return JSON.readValue(Files.readString(file), RunPlan.class);
    } catch (JacksonException e) {
      throw new ApiException(
          ErrorKind.USAGE, file + " is damaged: restore it from a copy, or start a new run", e);
    }
  }

  /**
   * The rounds that were done, in order.
   *
   * @throws ApiException of kind USAGE when their file is damaged
   */
  public List<RoundResult> rounds() throws IOException {
    List<RoundResult> rounds = new ArrayList<>();
    Path file = path.resolve(ROUNDS);
    if (Files.exists(file)) {
      for (String line : wholeLines(file).lines().toList()) {
        try {
          rounds.add(JSON.readValue(line, RoundResult.class));
        } catch (JacksonException e) {
          throw new ApiException(
              ErrorKind.USAGE,
              "%s is damaged in line %d: restore it from a copy, or truncate it before that line"
                  .formatted(file, rounds.size() + 1),
              e);
        }
      }
    }
    return rounds;
  }

  /** Summarizes the run's plan, rounds and errors. */
  public RunSummary summary() throws IOException {
    return RunSummary.of(path.toString(), plan(), rounds(), errors());
  }

  /** The harness errors that prevented a round, by part. */
  SortedMap<Integer, String> errors() throws IOException {
    SortedMap<Integer, String> errors = new TreeMap<>();
    for (int part = parts(); part > 0; part--) {
      Path file = part(part).resolve(ERROR);
      if (Files.exists(file)) {
        errors.put(part, Files.readString(file).strip());
      }
    }
    return errors;
  }

  void addError(int part, String what) throws IOException {
    append(part(part).resolve(ERROR), what + "\n");
  }

  /** Records a part whose cluster failed to start. */
  public void addFailedStart(String why) throws IOException {
    Files.createDirectories(part(parts() + 1));
    addError(parts(), why);
    draw();
  }

  /** How many parts there are. */
  public int parts() {
    int parts = 0;
    while (Files.isDirectory(part(parts + 1))) {
      parts++;
    }
    return parts;
  }

  Path part(int number) {
    return path.resolve(PART + number);
  }

  /**
   * Reads a part's history one round at a time, or all at once for an older run without round
   * marks.
   *
   * @throws ApiException of kind USAGE when it is malformed
   */
  void histories(int part, Consumer<List<Operation>> each) throws IOException {
    Path file = part(part).resolve(HISTORY);
    if (!Files.exists(file)) {
      return;
    }
    List<Operation> round = new ArrayList<>();
    try {
      HistoryCodec.readWholeLines(
          file,
          line -> {
            if (RoundMark.is(line) && line.type() == OperationType.INVOKE && !round.isEmpty()) {
              each.accept(List.copyOf(round));
              round.clear();
            }
            round.add(line);
          });
    } catch (MalformedHistoryException e) {
      throw new ApiException(ErrorKind.USAGE, file + ": " + e.getMessage(), e);
    }
    if (!round.isEmpty()) {
      each.accept(round);
    }
  }

  /** Whether the last round from {@link #histories} may be truncated. */
  boolean isCutOff(int part) throws IOException {
    Path file = part(part).resolve(HISTORY);
    return Files.exists(file) && HistoryCodec.endsInHalfALine(file);
  }

  /** Appends a round's operations to the part's history. */
  void add(int part, List<Operation> happened) throws IOException {
    StringBuilder lines = new StringBuilder();
    happened.forEach(operation -> lines.append(HistoryCodec.format(operation)).append('\n'));
    append(part(part).resolve(HISTORY), lines.toString());
  }

  /** Appends a round's result, which marks it as complete. Save its history first. */
  void add(RoundResult round) throws IOException {
    Path file = path.resolve(ROUNDS);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.truncate(wholeLines(file).getBytes(StandardCharsets.UTF_8).length);
    }
    append(file, JSON.writeValueAsString(round) + "\n");
  }

  /** Reads a file's complete lines, since a crash may have left a partial one. */
  private static String wholeLines(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    return text.substring(0, text.lastIndexOf('\n') + 1);
  }

  /**
   * Appends text in one synced write, so that a kill leaves no partial line, and a power loss
   * leaves no round without its history.
   */
  private static void append(Path file, String text) throws IOException {
    ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(false);
    }
  }

  /** Writes the HTML report of the run so far. */
  public void draw() throws IOException {
    Page.REPORT.write(path, RunPage.of(this));
  }
}
