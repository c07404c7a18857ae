package io.weft.runtimes.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The Engine API's networks and containers, without events, on a Unix socket. */
final class FakeEngine implements AutoCloseable {
  final Map<String, JsonNode> networks = new ConcurrentSkipListMap<>();
  final Map<String, JsonNode> containers = new ConcurrentSkipListMap<>();
  private final AtomicInteger ids = new AtomicInteger();
  private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);

  FakeEngine(Path socket) throws IOException {
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.startVirtualThread(this::serve);
  }

  String add(JsonNode spec) {
    String id = "network" + ids.incrementAndGet();
    networks.put(id, spec.<ObjectNode>deepCopy().put("Id", id));
    return id;
  }

  List<String> names() {
    return networks.values().stream().map(network -> network.path("Name").asText()).toList();
  }

  private void serve() {
    while (server.isOpen()) {
      try (SocketChannel client = server.accept()) {
        Object body =
            respond(new BufferedReader(Channels.newReader(client, StandardCharsets.UTF_8)));
        client.write(
            StandardCharsets.UTF_8.encode(
                "HTTP/1.0 200 OK\r\n\r\n" + Engine.JSON.writeValueAsString(body)));
      } catch (IOException _) {
        // Closed, or the client reports it.
      }
    }
  }

  private Object respond(BufferedReader request) throws IOException {
    String[] line =
        request.lines().takeWhile(header -> !header.isEmpty()).toList().getFirst().split(" ", -1);
    if (line[1].startsWith("/containers/")) {
      String id = line[1].split("[/?]", -1)[2];
      return id.equals("json")
          ? containers.values()
          : containers.getOrDefault(id, Engine.JSON.createObjectNode());
    }
    return switch (line[0]) {
      case "POST" -> add(Engine.JSON.createParser(request).readValueAsTree());
      case "DELETE" -> networks.remove(line[1].substring("/networks/".length()));
      default -> networks.values();
    };
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
