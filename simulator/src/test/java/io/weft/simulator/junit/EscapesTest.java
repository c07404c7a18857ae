package io.weft.simulator.junit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.testing.Programs;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host's real sockets and writes fail the run, unless the test allows their source. */
class EscapesTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir Path reports;
  @TempDir Path real;

  private void run(Simulation.Script<Host> service, String... allowed) {
    Simulation.members(1)
        .reports(reports)
        .allow(allowed)
        .run(cluster ->
            cluster
                .deploy(
                    // The future of a Callable hides exceptions.
                    host ->
                        host.scheduler()
                            .submit(() -> {
                              service.run(host);
                              return 0;
                            }))
                .on(1)
                .get());
  }

  private void rejects(String reason, Simulation.Script<Host> service) {
    assertThatThrownBy(() -> run(service, "io.weft.simulator.junit.Escapes"))
        .hasMessageContainingAll(
            reason, " at EscapesTest.java:", "allow(\"" + getClass().getName() + "\")");
  }

  @Test
  void strictIgnoresTheAllowedSourcesInEitherOrder() {
    Simulation<MemberCluster> plain = Simulation.members(1).reports(reports);
    String source = getClass().getName();
    Simulation.Script<MemberCluster> script =
        cluster -> cluster.deploy(_ -> Files.writeString(real.resolve("log"), "entry"));

    assertThat(plain.allow(source).run(script)).hasSize(1);
    assertThatThrownBy(() -> plain.allow(source).strict().run(script))
        .hasMessageContaining("real disk");
    assertThatThrownBy(() -> plain.strict().allow(source).run(script))
        .hasMessageContaining("real disk");
  }

  @Test
  void aSocketFailsEvenIfTheScriptOpenedIt() throws Exception {
    try (var server = new ServerSocket(0, 9, LOOPBACK);
        var connected = new Socket(LOOPBACK, server.getLocalPort());
        var udp = new DatagramSocket(0, LOOPBACK)) {
      rejects("real socket", _ -> new Socket(LOOPBACK, server.getLocalPort()).close());
      rejects("real socket", _ -> new ServerSocket(0, 9, LOOPBACK).close());
      rejects("real socket", _ -> connected.getOutputStream().write(1));
      rejects(
          "real socket",
          _ -> udp.send(new DatagramPacket(new byte[1], 1, udp.getLocalSocketAddress())));
    }
  }

  @Test
  void aWriteFailsBeforeItHappens() throws Exception {
    Path file = real.resolve("file");
    Path old = Files.writeString(real.resolve("old"), "kept");
    rejects("real disk", _ -> Files.writeString(file, "x"));
    rejects("real disk", _ -> Files.createDirectories(file));
    rejects("real disk", _ -> FileChannel.open(file, CREATE, WRITE).close());
    rejects("real disk", _ -> new PrintStream(file.toFile(), StandardCharsets.UTF_8).close());
    rejects("real disk", _ -> new RandomAccessFile(file.toFile(), "rw").close());
    rejects("real disk", _ -> assertThat(old.toFile().delete()).isTrue());
    rejects("real disk", host -> Files.copy(Files.createFile(host.disk().resolve("a")), file));
    try (var opened = FileChannel.open(old, WRITE)) {
      rejects("real disk", _ -> opened.write(ByteBuffer.allocate(1)));
    }
    assertThat(real.toFile().list()).containsExactly("old");
    run(_ -> assertThat(Files.readString(old)).isEqualTo("kept"));
  }

  @Test
  void anAllowedClassOrPackageMayWrite() {
    run(_ -> Files.writeString(real.resolve("class"), "x"), getClass().getName());
    run(_ -> Files.writeString(real.resolve("package"), "x"), getClass().getPackageName());
    assertThat(real.toFile().list()).containsOnly("class", "package");
  }

  @Test
  void theStringOfASimulatedPathNamesNoRealFile() {
    rejects("real disk", host -> new FileOutputStream(host.disk() + "/log").close());
    run(host -> {
      Path log = host.disk().resolve("log");
      assertThat(log.toString()).isEqualTo(host.disk() + "/log");
      assertThat((Object) host.disk().resolve(log.toString())).isEqualTo(log);
      assertThat(new File(host.disk().toString()).getPath()).startsWith("/dev/null/");
    });
  }

  @Test
  void aHostMayNotStartAProcess() {
    ProcessBuilder program = Programs.command("true");
    rejects("real process", _ -> program.start());
  }

  private record Store(Path file) {
    void put(String value) throws IOException {
      Files.writeString(file, value);
    }
  }

  @Test
  void aDirectCallOfTheServiceIsCheckedButTheScriptIsNot() {
    Path file = real.resolve("store");
    assertThatThrownBy(() ->
            Simulation.members(1)
                .reports(reports)
                .run(cluster -> {
                  Store store = cluster.deploy(_ -> new Store(file)).on(1);
                  Files.writeString(file, "script");
                  store.put("service");
                }))
        .hasMessageContainingAll("real disk", " at EscapesTest.java:");
    assertThat(file).hasContent("script");
  }

  @Test
  void aRealFileMayBeMappedOnlyForReading() throws IOException {
    Path file = Files.writeString(real.resolve("mapped"), "content");
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      run(_ -> channel.map(FileChannel.MapMode.READ_ONLY, 0, 1));
      rejects("real disk", _ -> channel.map(FileChannel.MapMode.READ_WRITE, 0, 1));
    }
  }
}
