package io.weft.runtimes.cni;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import io.weft.node.dns.DnsService;
import io.weft.node.dns.state.ResolvConf;
import io.weft.node.dns.state.Scopes;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EngineSandbox;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the resolver about the podman bridges that Weft's containers are also on. netavark calls no
 * plugin when a container joins a bridge, so this watches the files that it writes for
 * aardvark-dns. Thread-safe.
 */
final class PodmanBridges implements AutoCloseable {
  private static final Path DIRECTORY = Path.of("/run/containers/networks/aardvark-dns");
  private static final Path PARENT = DIRECTORY.resolve("..").normalize();
  private static final String INTERNAL = "%int";
  private static final Duration SETTLE = Duration.ofMillis(20);

  /** A container's line, "ID IPV4S IPV6S NAMES [SERVERS]", under "RESOLVERS [SERVERS]". */
  private record Entry(String file, String header, String line) {}

  private final DnsService dns;
  private final Supplier<Map<String, String>> namespaces;
  private @Nullable WatchService watch;
  private volatile @Nullable String failure;
  private Set<Entry> entries = Set.of();

  /** {@code namespaces} has the paths of Weft's podman containers, by container ID. */
  PodmanBridges(DnsService dns, Supplier<Map<String, String>> namespaces) {
    this.dns = dns;
    this.namespaces = namespaces;
  }

  /** Publishes the bridges now, and from then on whenever they change. */
  synchronized void refresh() {
    try {
      Map<String, String> paths = namespaces.get();
      if (watch == null) {
        if (paths.isEmpty()) {
          return;
        }
        WatchService opened = DIRECTORY.getFileSystem().newWatchService();
        Thread.ofPlatform().name("weft-podman-bridges").daemon().start(() -> follow(opened));
        watch = opened;
      }
      if (Files.isDirectory(PARENT)) {
        PARENT.register(watch, ENTRY_CREATE);
      }
      if (Files.isDirectory(DIRECTORY)) {
        DIRECTORY.register(watch, ENTRY_MODIFY, ENTRY_DELETE);
        // netavark rewrites a file in place, so an entry is gone only if it stays away.
        Set<Entry> last = entries;
        entries = read();
        while (!entries.containsAll(last)) {
          LockSupport.parkNanos(SETTLE.toNanos());
          last = entries;
          entries = read();
        }
        dns.describeBridges(sandboxes(paths));
      }
      failure = null;
    } catch (IOException | RuntimeException e) {
      failure = e.toString();
    }
  }

  void problems(Consumer<Problem> report) {
    if (failure != null) {
      report.accept(
          Problem.warn(
              "dns-unavailable",
              "cannot follow the names of podman's bridges: " + failure,
              "check that the agent can read and watch " + DIRECTORY + ", and restart it"));
    }
  }

  private void follow(WatchService events) {
    try {
      while (true) {
        WatchKey key = events.take();
        key.pollEvents();
        key.reset();
        refresh();
      }
    } catch (ClosedWatchServiceException | InterruptedException _) {
      // Closed.
    }
  }

  private static Set<Entry> read() throws IOException {
    Set<Entry> found = new LinkedHashSet<>();
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      for (Path file : files.sorted().toList()) {
        try {
          List<String> lines = Files.readString(file).toLowerCase(Locale.ROOT).lines().toList();
          String name = file.getFileName().toString().toLowerCase(Locale.ROOT);
          lines.stream()
              .skip(1)
              .forEach(line -> found.add(new Entry(name, lines.getFirst(), line)));
        } catch (NoSuchFileException _) {
          // The bridge's last container has left.
        }
      }
    }
    return found;
  }

  private Map<String, EngineSandbox> sandboxes(Map<String, String> paths) {
    Map<String, Map<String, String>> namesByFile = new HashMap<>();
    Map<String, List<Attachment.Container>> membersByFile = new HashMap<>();
    Map<String, EngineSandbox> byPath = new HashMap<>();
    for (Entry entry : entries) {
      List<InetAddress> addresses = addresses(entry.line(), 1, 2);
      List<String> own =
          column(entry.line(), 3).flatMap(n -> Stream.of(n, n + Scopes.PODMAN_DOMAIN)).toList();
      // A bridge's attachments share one map and list, which later entries add to.
      var names = namesByFile.computeIfAbsent(entry.file(), _ -> new HashMap<>());
      var members = membersByFile.computeIfAbsent(entry.file(), _ -> new ArrayList<>());
      own.forEach(name -> names.put(name, ""));
      members.add(new Attachment.Container(own, addresses));
      String path = paths.get(entry.line().split(" ", 2)[0]);
      if (path != null && !addresses.isEmpty()) {
        String network = entry.file().replace(INTERNAL, "");
        boolean internal = entry.file().endsWith(INTERNAL);
        var bridge =
            new Attachment(
                network, addresses.getFirst(), Map.of(), names, false, internal, members);
        EngineSandbox earlier = byPath.getOrDefault(path, EngineSandbox.UNKNOWN);
        List<InetAddress> servers = addresses(entry.line(), 4);
        byPath.put(
            path,
            new EngineSandbox(
                join(earlier.attachments(), List.of(bridge)),
                join(earlier.servers(), servers.isEmpty() ? addresses(entry.header(), 1) : servers),
                false,
                join(earlier.resolvers(), addresses(entry.header(), 0))));
      }
    }
    return byPath;
  }

  private static Stream<String> column(String line, int index) {
    return Stream.of(line.split(" ", -1))
        .skip(index)
        .limit(1)
        .flatMap(list -> Stream.of(list.split(",", -1)));
  }

  private static List<InetAddress> addresses(String line, Integer... columns) {
    return Stream.of(columns)
        .flatMap(index -> column(line, index))
        .flatMap(ResolvConf::parse)
        .toList();
  }

  private static <T> List<T> join(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  @Override
  public synchronized void close() throws IOException {
    if (watch != null) {
      watch.close();
    }
  }
}
