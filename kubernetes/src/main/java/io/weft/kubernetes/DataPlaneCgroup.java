package io.weft.kubernetes;

import io.weft.linux.process.ProcessArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Moves the encryptor and the socket holders to a cgroup beside the kubelet's. A runtime stops a
 * container by killing its cgroup, and traffic must outlive the agent (INV-NET-4).
 *
 * @param mount the node's /sys/fs/cgroup, of version 1 or 2
 */
record DataPlaneCgroup(Path mount, Path proc) {
  private static final String NAME = "weft-data-plane";
  private static final String PROCESSES = "cgroup.procs";
  private static final Pattern COMMAND =
      Pattern.compile("[^\0]*(\0-Dweft\\.encryptor=|/weft-[a-z-]+/sleep(\0|$))");
  private static final Pattern POD_CGROUP =
      Pattern.compile("\\d+:(?:name=)?([^:]*):/((.*?)[^/]*kubepods.*)");

  void adoptHelpers() throws IOException {
    List<Matcher> hierarchies =
        Files.readAllLines(proc.resolve("self/cgroup")).stream()
            .map(POD_CGROUP::matcher)
            .filter(Matcher::matches)
            .toList();
    if (hierarchies.isEmpty()) {
      throw new IOException("the pod is not in the node's cgroup namespace");
    }
    for (Matcher own : hierarchies) {
      boolean hybrid = own.group(1).isEmpty() && !Files.exists(mount.resolve(PROCESSES));
      Path root = mount.resolve(hybrid ? "unified" : own.group(1));
      for (String pid : Files.readAllLines(root.resolve(own.group(2)).resolve(PROCESSES))) {
        if (isHelper(pid)) {
          Files.writeString(create(root.resolve(own.group(3))).resolve(PROCESSES), pid);
        }
      }
    }
  }

  private static Path create(Path parent) throws IOException {
    Path group = Files.createDirectories(parent.resolve(NAME));
    // A version 1 cpuset accepts no process until both are set.
    for (String setting : List.of("cpuset.cpus", "cpuset.mems")) {
      if (Files.exists(parent.resolve(setting)) && Files.exists(group.resolve(setting))) {
        Files.writeString(group.resolve(setting), Files.readString(parent.resolve(setting)));
      }
    }
    return group;
  }

  private boolean isHelper(String pid) {
    try {
      return COMMAND.matcher(String.join("\0", ProcessArguments.of(proc.resolve(pid)))).lookingAt();
    } catch (IOException _) {
      return false; // it has exited
    }
  }
}
