package io.weft.chaos.cli;

import io.weft.chaos.run.Hold;
import io.weft.chaos.run.Page;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.chaos.workload.Workload;
import io.weft.chaos.workload.Workloads;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Stores a matrix: a directory per workload, with a run directory per nemesis. */
record MatrixDirectory(Path directory) {
  private static final String LOCK = ".lock";

  /** Whether the directory exists and contains only a matrix's files. */
  boolean holdsOne() throws IOException {
    List<String> own = Workloads.all().stream().map(Workload::name).toList();
    List<Path> entries = entries(directory);
    return !entries.isEmpty()
        && entries.stream().allMatch(entry -> own.contains(String.valueOf(entry.getFileName())));
  }

  /**
   * Refuses to write into a directory that holds unrelated files.
   *
   * @throws ApiException of kind USAGE when it is there and holds something else
   */
  private void check() throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    boolean empty =
        Files.isDirectory(directory)
            && entries(directory).isEmpty()
            && !Files.exists(directory.resolve(Page.INDEX.file()));
    if (!empty && !holdsOne()) {
      throw new ApiException(
          ErrorKind.USAGE, directory + " exists but contains no matrix: use a new --dir");
    }
  }

  /**
   * Opens or creates the runs for these plans, under a lock because several processes may share the
   * matrix.
   */
  List<RunDirectory> begin(List<RunPlan> plans) throws IOException {
    check();
    Files.createDirectories(directory);
    try (FileChannel channel = lockFile();
        FileLock _ = channel.lock()) {
      List<RunDirectory> runs = new ArrayList<>();
      for (RunPlan plan : plans) {
        runs.add(run(plan));
      }
      return runs;
    }
  }

  /** Writes the index page that links to all runs. */
  void draw() throws IOException {
    try (FileChannel channel = lockFile();
        FileLock _ = channel.lock()) {
      Page.INDEX.write(directory, MatrixView.of(runs(), List.of()));
    }
  }

  private FileChannel lockFile() throws IOException {
    return FileChannel.open(
        directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** The runs that have been started. */
  List<RunDirectory> runs() throws IOException {
    List<RunDirectory> runs = new ArrayList<>();
    for (Path workload : entries(directory)) {
      for (Path nemesis : entries(workload)) {
        runs.add(RunDirectory.open(nemesis));
      }
    }
    return runs;
  }

  /**
   * Starts or resumes the run for a plan.
   *
   * @throws ApiException of kind USAGE if the existing run has a different plan
   */
  private RunDirectory run(RunPlan plan) throws IOException {
    Path path = directory.resolve(plan.workload()).resolve(plan.nemesis().replaceAll("[:/]", "-"));
    if (!Files.exists(path)) {
      return RunDirectory.create(path, plan);
    }
    RunDirectory folder = RunDirectory.open(path);
    RunPlan begun = folder.plan();
    if (!begun.withRounds(plan.rounds()).equals(plan) || begun.rounds() > plan.rounds()) {
      throw new ApiException(
          ErrorKind.USAGE,
          ("%s was started with --backend %s --nodes %d --rate %s --hold %s --calm %s --rounds"
                  + " %d%s: only --rounds may be increased; use another --dir for other settings")
              .formatted(
                  path,
                  begun.backend(),
                  begun.hosts(),
                  begun.rate(),
                  begun.hold().text(),
                  Hold.text(begun.calmMillis()),
                  begun.rounds(),
                  begun.seed() == plan.seed() ? "" : " and a different --seed"));
    }
    if (!begun.equals(plan)) {
      folder.resize(plan.rounds());
    }
    return folder;
  }

  private static List<Path> entries(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(entry -> !entry.endsWith(LOCK) && !entry.endsWith(Page.INDEX.file()))
          .sorted()
          .toList();
    }
  }
}
