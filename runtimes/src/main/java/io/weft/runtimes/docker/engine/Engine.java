package io.weft.runtimes.docker.engine;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.HttpExchange;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchService;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The few calls of Docker's Engine API that the driver makes. Thread-safe. */
public final class Engine {
  public static final ObjectMapper JSON =
      JsonMapper.builder()
          // As Docker does for daemon.json.
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
          .build();
  public static final int TIMEOUT_MILLIS = 10_000;

  /** API 1.44, moved into the range that the engine supports. */
  private static final int PREFERRED_MINOR = 44;

  private static final int NOT_FOUND = 404;
  private static final int PING_MILLIS = 2_000;
  private static final int START_MILLIS = 120_000;

  private static final String[] ACTIONS = {
    "create",
    "destroy",
    "connect",
    "disconnect",
    "start",
    "die",
    "rename",
    "health_status",
    "kill",
    "pause",
    "unpause"
  };

  private final Path socket;
  private final EngineLocator locator;
  private final SandboxPaths sandboxPaths;
  private volatile String version = "";
  private volatile String release = "";
  private volatile String dataRoot = "";
  private volatile @Nullable List<InetAddress> nameServers;

  public Engine(Path socket, Path pluginSocket) {
    this.socket = socket;
    locator = new EngineLocator(socket);
    // Unlike the agent's runtime directory, the plugins' directory outlives the agent.
    sandboxPaths = new SandboxPaths(locator, Path.of(pluginSocket + ".netns"));
  }

  public SandboxPaths sandboxPaths() {
    return sandboxPaths;
  }

  /** Whether the agent can see dockerd's process and its files. */
  public boolean isVisible() {
    return !view().equals(MountView.OWN);
  }

  /** Where the agent finds one of the engine's files. */
  public Path file(String absolute) throws IOException {
    return view().path(absolute);
  }

  /** The lines of the engine's mountinfo. */
  public List<String> mounts() throws IOException {
    return view().mounts();
  }

  /** An agent that cannot see dockerd may still share its mounts. */
  private MountView view() {
    return locator
        .find()
        .map(EngineProcess::view)
        .filter(view -> Files.isDirectory(view.process().resolve("root")))
        .orElse(MountView.OWN);
  }

  /** Whether to try connecting. Under socket activation that would restart a stopped engine. */
  public boolean mayBeRunning() {
    return Files.exists(socket)
        && (!socket.equals(Path.of("/run/docker.sock"))
            || Files.exists(Path.of("/run/docker.pid"))
            || !Files.exists(Path.of("/run/systemd/system"))
            || !Files.exists(Path.of("/lib/systemd/system/docker.socket"))
            || Files.isSymbolicLink(Path.of("/run/systemd/units/invocation:docker.service")));
  }

  /** If the socket is missing, waits up to a minute for a new file in its directory. */
  public void awaitSocket() {
    Path directory = socket.toAbsolutePath().resolveSibling(".");
    if (Files.exists(socket, LinkOption.NOFOLLOW_LINKS) || !Files.isDirectory(directory)) {
      return;
    }
    try (WatchService watch = directory.getFileSystem().newWatchService()) {
      directory.register(watch, StandardWatchEventKinds.ENTRY_CREATE);
      if (!Files.exists(socket, LinkOption.NOFOLLOW_LINKS)) {
        var _ = watch.poll(1, TimeUnit.MINUTES);
      }
    } catch (IOException | InterruptedException _) {
      // As at the limit of inotify instances, the caller then polls.
    }
  }

  /**
   * Whether the engine's API responds. During a shutdown, the engine closes it before it stops
   * containers.
   */
  public boolean responds() {
    return responds(PING_MILLIS);
  }

  public boolean responds(int timeoutMillis) {
    try {
      var _ = get("/networks/none", timeoutMillis);
      return true;
    } catch (IOException | ApiException _) {
      return false;
    }
  }

  /**
   * Whether the engine is serving an API client, such as a {@code docker run}. Unlike a timeout,
   * this tells a slow engine from a booting one, which listens but accepts no connection. False if
   * the agent cannot see the engine's process.
   */
  public boolean hasClients() {
    try {
      return locator.locate().hasAccepted(String.valueOf(socket.toRealPath().getFileName()));
    } catch (IOException | UncheckedIOException _) {
      return false;
    }
  }

  /** Forgets what an upgrade of the engine can change. */
  public void reset() {
    nameServers = null;
    version = "";
    release = "";
    dataRoot = "";
  }

  /** The engine's version, such as 28.5.2; empty until its API has responded. */
  public String release() {
    return release;
  }

  /**
   * Whether the engine is known to call the driver between adding a container's interfaces and
   * starting its process, as it does from 28.1.
   */
  public boolean waitsForDriver() {
    return release.matches("(28\\.[1-9]|29|[3-9][0-9]).*");
  }

  /** Negotiates the API version and opens the event stream, one event per line. */
  public HttpExchange subscribe() throws IOException {
    reset();
    JsonNode supported = get("/version", TIMEOUT_MILLIS);
    release = supported.path("Version").asString("");
    version =
        "/v1."
            + Math.min(
                minor(supported, "ApiVersion"),
                Math.max(PREFERRED_MINOR, minor(supported, "MinAPIVersion")));
    return events(filter("event", ACTIONS));
  }

  /** The recent events that the engine still has, one per line. */
  public HttpExchange history(Instant since) throws IOException {
    return events(
        "since=%s&until=%s&%s"
            .formatted(timestamp(since), timestamp(Instant.now()), filter("event", ACTIONS)));
  }

  private static String timestamp(Instant time) {
    return String.format(Locale.ROOT, "%d.%09d", time.getEpochSecond(), time.getNano());
  }

  private HttpExchange events(String query) throws IOException {
    HttpExchange events =
        HttpExchange.openUnchunked(socket, "GET", version + "/events?" + query, new byte[0]);
    try {
      events.readHead(TIMEOUT_MILLIS);
      return events;
    } catch (IOException e) {
      events.close();
      throw e;
    }
  }

  private static int minor(JsonNode supported, String key) {
    String text = supported.path(key).asString("");
    return text.matches("1\\.[0-9]{1,4}") ? Integer.parseInt(text.substring(2)) : 0;
  }

  public List<EngineNetwork> networks() throws IOException {
    return get("/networks", TIMEOUT_MILLIS).valueStream().map(EngineNetwork::new).toList();
  }

  public JsonNode image(String id, int timeoutMillis) throws IOException {
    return get("/images/" + id + "/json", timeoutMillis);
  }

  public JsonNode network(String name) throws IOException {
    return network(name, TIMEOUT_MILLIS);
  }

  public JsonNode network(String name, int timeoutMillis) throws IOException {
    return get("/networks/" + name, timeoutMillis);
  }

  public void createNetwork(JsonNode spec) throws IOException {
    call("POST", "/networks/create", JSON.writeValueAsBytes(spec), TIMEOUT_MILLIS);
  }

  public void removeNetwork(String id) throws IOException {
    call("DELETE", "/networks/" + id, new byte[0], TIMEOUT_MILLIS);
  }

  /** Disconnects a container from a network, also if it does not exist any more. */
  public void disconnect(String networkId, String container) throws IOException {
    var request = JSON.createObjectNode().put("Container", container).put("Force", true);
    call(
        "POST",
        "/networks/" + networkId + "/disconnect",
        JSON.writeValueAsBytes(request),
        START_MILLIS);
  }

  /** Starts a container, which calls this agent's driver meanwhile. */
  public void start(String containerId) throws IOException {
    call("POST", "/containers/" + containerId + "/start", new byte[0], START_MILLIS);
  }

  /** A network's endpoints, including those of containers that are still starting. */
  public List<JsonNode> endpoints(String networkId, int timeoutMillis) throws IOException {
    return get("/networks/" + networkId, timeoutMillis).path("Containers").valueStream().toList();
  }

  /** A container's summary. Unlike {@link #inspect}, this responds while the container starts. */
  public Optional<JsonNode> container(String name, int timeoutMillis) throws IOException {
    return get("/containers/json?all=1&" + filter("name", name + "$"), timeoutMillis)
        .valueStream()
        .filter(c -> c.path("Names").valueStream().anyMatch(n -> n.asString("").equals("/" + name)))
        .findFirst();
  }

  public JsonNode inspect(String containerId) throws IOException {
    return inspect(containerId, TIMEOUT_MILLIS);
  }

  public JsonNode inspect(String containerId, int timeoutMillis) throws IOException {
    return get("/containers/" + containerId + "/json", timeoutMillis);
  }

  /**
   * A container's configuration file, which unlike {@link #inspect} is readable while it starts.
   */
  public JsonNode stored(String containerId) throws IOException {
    Path directory = directory(containerId);
    Path file = directory.resolve("config.v2.json");
    if (!(parse(Files.readAllBytes(file)) instanceof ObjectNode config)) {
      throw new IOException(file + " is not a JSON object");
    }
    return config.set(
        "HostConfig", parse(Files.readAllBytes(directory.resolve("hostconfig.json"))));
  }

  /**
   * Parses a message or file of the engine or the driver.
   *
   * @throws IOException if it is not JSON
   */
  public static JsonNode parse(byte[] json) throws IOException {
    try {
      return JSON.readTree(json);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** The directory where the engine keeps a container's configuration and its hosts file. */
  public Path directory(String containerId) throws IOException {
    String relative = "/containers/" + containerId;
    try {
      EngineProcess process = locator.locate();
      Path directory = process.path(process.dataRoot() + relative);
      if (Files.isDirectory(directory)) {
        return directory;
      }
    } catch (IOException _) {
      // The engine is in another PID namespace, so only its API knows the directory.
    }
    if (release.isEmpty()) {
      throw new IOException("cannot find Docker's data directory");
    }
    if (dataRoot.isEmpty()) {
      dataRoot = get("/info", TIMEOUT_MILLIS).path("DockerRootDir").asString("");
    }
    return Path.of(dataRoot + relative);
  }

  /** The host's IDs for containers' root under userns-remap; empty without it, or if unknown. */
  public Optional<FileOwner> remappedRoot() {
    try {
      return mayBeRunning()
          ? locator.locate().remappedDirectory().map(ids -> FileOwner.parse(ids.replace('.', ':')))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** The servers of containers without {@code --dns}; empty for the host's. */
  public List<InetAddress> nameServers() {
    List<InetAddress> known = nameServers;
    if (known == null) {
      known = NameServers.ofEngine(locator);
      nameServers = known;
    }
    return known;
  }

  /** The values of one of dockerd's settings; empty if the agent cannot see that process. */
  public Stream<String> setting(String name) {
    try {
      return locator.locate().setting(name);
    } catch (IOException _) {
      return Stream.empty();
    }
  }

  /** One of dockerd's boolean settings, if given. Throws if the agent cannot see that process. */
  public Optional<Boolean> toggle(String name) throws IOException {
    return locator.locate().toggle(name);
  }

  /** The summaries of all containers. */
  public JsonNode all() throws IOException {
    return get("/containers/json?all=1", TIMEOUT_MILLIS);
  }

  /**
   * The names and IDs of all containers' networks. Stopped containers count, because they cannot
   * start on a network that was created again.
   */
  public Set<String> usedNetworks() throws IOException {
    Set<String> used = new HashSet<>();
    for (JsonNode container : all()) {
      container
          .at("/NetworkSettings/Networks")
          .forEachEntry((name, settings) ->
              used.addAll(List.of(name, settings.path("NetworkID").asString(""))));
    }
    return used;
  }

  /** Returns the given containers that have no process. Does not block while they start. */
  public Set<String> notRunning(List<String> ids, int timeoutMillis) throws IOException {
    return get("/containers/json?all=1&" + filter("id", ids.toArray(String[]::new)), timeoutMillis)
        .valueStream()
        .filter(c -> !Set.of("running", "paused").contains(c.path("State").asString("")))
        .map(c -> c.path("Id").asString(""))
        .collect(Collectors.toSet());
  }

  private static String filter(String key, String... values) {
    ObjectNode filters = JSON.createObjectNode();
    List.of(values).forEach(filters.putArray(key)::add);
    return "filters=" + URLEncoder.encode(filters.toString(), StandardCharsets.UTF_8);
  }

  /** Fetches an API object, or returns a missing node if it does not exist. */
  private JsonNode get(String path, int timeoutMillis) throws IOException {
    return call("GET", path, new byte[0], timeoutMillis);
  }

  private JsonNode call(String method, String path, byte[] body, int timeoutMillis)
      throws IOException {
    try (HttpExchange exchange = HttpExchange.openUnchunked(socket, method, version + path, body)) {
      int status = exchange.readHead(timeoutMillis);
      JsonNode response = parse(exchange.readBody(timeoutMillis));
      if (status == NOT_FOUND && !method.equals("POST")) {
        return JSON.missingNode();
      }
      if (status / 100 != 2) {
        throw new ApiException(
            ErrorKind.REFUSED, "Docker: " + response.path("message").asString(""));
      }
      return response;
    }
  }
}
