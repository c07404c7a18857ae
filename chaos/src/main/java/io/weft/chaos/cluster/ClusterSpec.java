package io.weft.chaos.cluster;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The optional features that some faults require of a cluster. Only a lab supports these.
 *
 * @param otherBuild the {@code weft} that the hosts start with; null for this one
 */
public record ClusterSpec(Set<Part> parts, @Nullable Path otherBuild) {
  /** A cluster without optional features. */
  public static final ClusterSpec PLAIN = of();

  /** The NATs of hosts 2, 3 and so on, repeating. */
  private static final List<String> NAT_KINDS =
      List.of("timeout=10s", "double", "random", "no-udp");

  /** An optional capability. */
  public enum Part {
    /** A wall clock for each agent. */
    CLOCKS("--clocks", "all agents share the machine's clock", "libfaketime"),
    /** A file system for each host. */
    DISKS("--disks", "all agents share the machine's disk", "root", "loop devices", "e2fsprogs"),
    /** Fenced blocks are free again within a round. */
    SHORT_QUARANTINE("--quarantine=10s", "fenced blocks are quarantined for longer than a round"),
    /** The kernel driver, which keeps IPsec associations and policies in the kernel. */
    KERNEL_DRIVER("--driver=kernel", "the driver cannot be chosen", "a kernel with ESP"),
    /** Every host but the first is behind a NAT. */
    NATS(null, "there are no NATs"),
    /** Agents can run iptables, as they can in any lab. */
    IPTABLES(null, "agents have no iptables", "iptables");

    private final @Nullable String labOption;
    private final String without;

    /** This part's prerequisites on the machine, beyond those of a plain lab. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of makes it
    private final List<String> ofMachine;

    Part(@Nullable String labOption, String without, String... ofMachine) {
      this.labOption = labOption;
      this.without = without;
      this.ofMachine = List.of(ofMachine);
    }
  }

  /** Copies the set. */
  public ClusterSpec {
    parts = Set.copyOf(parts);
  }

  /** A cluster with the given parts, running this build. */
  public static ClusterSpec of(Part... parts) {
    return new ClusterSpec(Set.of(parts), null);
  }

  /**
   * The union of both specifications.
   *
   * @throws ApiException of kind USAGE when they begin with different builds
   */
  public ClusterSpec and(ClusterSpec more) {
    if (otherBuild != null && more.otherBuild != null && !otherBuild.equals(more.otherBuild)) {
      throw new ApiException(ErrorKind.USAGE, "a run upgrades from one build: specify only one");
    }
    Set<Part> both = new TreeSet<>(parts);
    both.addAll(more.parts);
    return new ClusterSpec(both, otherBuild == null ? more.otherBuild : otherBuild);
  }

  /** The prerequisites to show the user; empty for a plain cluster. */
  public List<String> prerequisites() {
    if (equals(PLAIN)) {
      return List.of();
    }
    List<String> all = new ArrayList<>(List.of("--backend lab"));
    for (Part part : new TreeSet<>(parts)) {
      all.addAll(part.ofMachine);
    }
    if (otherBuild != null) {
      all.add("another build");
    }
    return List.copyOf(all);
  }

  /** The options of {@code weft lab up} that enable the parts. */
  List<String> labOptions(int hosts) {
    List<String> options = new ArrayList<>();
    parts.stream()
        .sorted()
        .flatMap(part -> Stream.ofNullable(part.labOption))
        .forEach(options::add);
    for (int host = 2; parts.contains(Part.NATS) && host <= hosts; host++) {
      options.add("--nat=" + host + ":" + NAT_KINDS.get((host - 2) % NAT_KINDS.size()));
    }
    return options;
  }

  /**
   * Rejects the optional features, which the container backend does not support.
   *
   * @throws ApiException of kind USAGE, unless this is plain
   */
  public void checkContainers() {
    if (!equals(PLAIN)) {
      String why =
          parts.stream()
              .sorted()
              .map(part -> part.without)
              .findFirst()
              .orElse("all agents run the image's build");
      throw new ApiException(
          ErrorKind.USAGE, "in containers " + why + ": use --backend lab, or another nemesis");
    }
  }
}
