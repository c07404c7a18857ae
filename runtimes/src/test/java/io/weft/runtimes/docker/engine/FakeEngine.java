package io.weft.runtimes.docker.engine;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The Engine API's networks, containers and past events, on a Unix socket. */
public final class FakeEngine implements AutoCloseable {
  public final Map<String, JsonNode> networks = new ConcurrentSkipListMap<>();
  public final Map<String, JsonNode> containers = new ConcurrentSkipListMap<>();
  public final List<String> events = new CopyOnWriteArrayList<>();

  /** The paths whose requests are accepted, but get no response. */
  public final Set<String> stalled = ConcurrentHashMap.newKeySet();

  /** The path of every request so far. */
  public final List<String> requests = new CopyOnWriteArrayList<>();

  /** Receives each request's method, after the response is computed and before it is sent. */
  public volatile Consumer<String> onRequest = _ -> {};

  private final List<SocketChannel> accepted = new CopyOnWriteArrayList<>();
  private final AtomicInteger ids = new AtomicInteger();
  private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);

  public FakeEngine(Path socket) throws IOException {
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.startVirtualThread(this::serve);
  }

  public String add(JsonNode spec) {
    String id = "network" + ids.incrementAndGet();
    networks.put(id, spec.asObject().deepCopy().put("Id", id));
    return id;
  }

  public List<String> names() {
    return networks.values().stream().map(network -> network.path("Name").asString()).toList();
  }

  private void serve() {
    while (server.isOpen()) {
      try {
        handle(server.accept());
      } catch (IOException _) {
        // Closed, or the client reports it.
      }
    }
  }

  private void handle(SocketChannel client) throws IOException {
    accepted.add(client);
    var request = new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8));
    List<String> head = request.lines().takeWhile(header -> !header.isEmpty()).toList();
    if (head.isEmpty()) {
      return; // the client was interrupted
    }
    String[] line = head.getFirst().split(" ", -1);
    requests.add(line[1]);
    if (stalled.contains(line[1])) {
      return;
    }
    try (client) {
      String body =
          line[1].startsWith("/events")
              ? events.stream().map(event -> event + "\n").collect(Collectors.joining())
              : Engine.JSON.writeValueAsString(respond(line, request));
      onRequest.accept(line[0]);
      client.write(StandardCharsets.UTF_8.encode("HTTP/1.0 200 OK\r\n\r\n" + body));
    }
  }

  private Object respond(String[] line, BufferedReader request) throws IOException {
    if (line[1].startsWith("/containers/")) {
      String id = line[1].split("[/?]", -1)[2];
      return id.equals("json")
          ? containers.values()
          : containers.getOrDefault(id, Engine.JSON.createObjectNode());
    }
    return switch (line[0]) {
      case "POST" -> add(Engine.JSON.createParser(request).readValueAsTree());
      case "DELETE" -> networks.remove(line[1].substring("/networks/".length()));
      default ->
          networks.values().stream()
              .filter(network -> line[1].equals("/networks/" + network.path("Name").asString()))
              .map(Object.class::cast)
              .findFirst()
              .orElse(networks.values());
    };
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (SocketChannel client : accepted) {
      client.close();
    }
  }
}
