package io.weft.node.startup;

import io.weft.node.cli.RemoteListing;
import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs a listing command against a canned response, so that the JVM can cache its classes. */
public final class CliTraining {
  private static final PrintWriter DISCARD = new PrintWriter(Writer.nullWriter());
  private static final String RESPONSE =
      """
      HTTP/1.1 200 OK

      {"members": [{"id": "1", "name": "a", "address": "192.0.2.1:7941", "state": "alive",
      "incarnation": 1, "generation": 1, "version": 1, "rttMillis": 0.5, "labels": {"a": "b"}}]}\0
      """;

  private CliTraining() {}

  /** Entry point; needs neither an agent nor privileges. */
  public static void main(String[] args) throws IOException {
    Path directory = Files.createTempDirectory("weft-training-");
    Path socket = directory.resolve("s");
    WeftMain.prepareProcess();
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Thread.ofPlatform().daemon().start(() -> respond(server));
      run("members", "--socket", socket.toString());
      run("members", "--socket", socket.toString(), "-o", "json");
      run("--help");
      var _ = RemoteListing.run(DISCARD, DISCARD, "-o", "json", "members", "--socket=" + socket);
    } finally {
      Files.deleteIfExists(socket);
      Files.delete(directory);
    }
  }

  static void run(String... args) {
    var err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    int _ = WeftMain.run(DISCARD, err, args);
  }

  private static void respond(ServerSocketChannel server) {
    while (true) {
      try (SocketChannel client = server.accept()) {
        client.read(ByteBuffer.allocate(4096));
        client.write(StandardCharsets.UTF_8.encode(RESPONSE));
      } catch (IOException _) {
        return;
      }
    }
  }
}
