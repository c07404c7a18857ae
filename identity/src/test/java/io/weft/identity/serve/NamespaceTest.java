package io.weft.identity.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.identity.core.Grants;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Namespaces;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INV-ID-1 in real namespaces. Symbolic links stand for a runtime's paths. */
@Timeout(120)
class NamespaceTest {
  private static final String WEB = "a".repeat(32);
  private static final String DB = "b".repeat(32);
  private static final MacAddress MAC = MacAddress.parse("02:00:00:00:00:01");
  private static final String NOT_AN_ENDPOINT = "7 this namespace has no endpoint";
  private static final Grants.Svid[] SVIDS = {Issued.svid("web"), Issued.svid("db")};

  @TempDir Path root;
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private NetworkNamespace host;
  private IdentityService service;

  @BeforeEach
  void start() {
    host = namespace();
    startService();
  }

  private void startService() {
    Limits limits = new Limits(32, 64, 50, 3_600_000, 0);
    service =
        keep(
            host.call(() ->
                new IdentityService(
                    root.resolve("s"), root.resolve("f"), Optional::empty, limits)));
  }

  @AfterEach
  void stop() throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }

  private <T extends AutoCloseable> T keep(T thing) {
    open.push(thing);
    return thing;
  }

  private NetworkNamespace namespace() {
    return keep(Namespaces.create());
  }

  private void attach(NetworkNamespace namespace, String id, String name) {
    try (Kernel kernel = LinuxKernel.open(host)) {
      new PortWiring(kernel).attach(Namespaces.path(namespace), name, id, MAC, List.of(), 1400);
    }
  }

  private void point(String path, NetworkNamespace namespace) throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("next"), Namespaces.path(namespace));
    Files.move(link, root.resolve(path), StandardCopyOption.ATOMIC_MOVE);
  }

  private Grants.Endpoint endpoint(String path, String... identities) {
    return new Grants.Endpoint(
        root.resolve(path).toString(),
        MAC,
        List.of(identities),
        List.of(identities),
        false,
        "not selected");
  }

  private void grant(Map<String, Grants.Endpoint> endpoints) {
    service.update(Issued.grants(endpoints, SVIDS));
  }

  private static @Nullable Socket tryConnect(NetworkNamespace namespace) {
    return namespace.call(() -> {
      try {
        return new Socket(ListenerSet.ADDRESS.getAddress(), ListenerSet.ADDRESS.getPort());
      } catch (ConnectException _) {
        return null;
      }
    });
  }

  private RawClient connect(NetworkNamespace namespace) throws Exception {
    while (true) {
      Socket socket = tryConnect(namespace);
      if (socket != null) {
        return keep(new RawClient(socket));
      }
      Thread.sleep(5);
    }
  }

  private void awaitNoListener(NetworkNamespace namespace) throws Exception {
    await(() -> {
      try (Socket socket = tryConnect(namespace)) {
        return socket == null;
      }
    });
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(20);
    }
  }

  private String problems() {
    List<Problem> problems = new ArrayList<>();
    service.problems(problems::add);
    return problems.toString();
  }

  @Test
  void aReusedPathGetsNothing() throws Exception {
    NetworkNamespace first = namespace();
    attach(first, WEB, "eth0");
    point("path", first);
    grant(Map.of(WEB, endpoint("path", "web")));
    RawClient owner = connect(first);
    assertThat(owner.fetch()).isEqualTo("spiffe://test/web");

    // The successor's interface has the same MAC, the same index, and a peer with the same index.
    NetworkNamespace second = namespace();
    NetworkNamespace elsewhere = namespace();
    try (Kernel kernel = LinuxKernel.open(elsewhere)) {
      new PortWiring(kernel).attach(Namespaces.path(second), "eth0", WEB, MAC, List.of(), 1400);
    }
    assertThat(indexes(second)).isEqualTo(indexes(first));
    point("path", second);

    assertThat(connect(second).fetch()).startsWith(NOT_AN_ENDPOINT);
    assertThat(owner.next()).startsWith(NOT_AN_ENDPOINT);
    assertThat(owner.next()).isEqualTo(RawClient.CLOSED);
    awaitNoListener(first);
    assertThat(problems()).contains("identity-unserved", "the endpoint's interface");

    // Once the successor is an endpoint, the stale claim on its path adds nothing.
    attach(second, DB, "eth1");
    grant(Map.of(WEB, endpoint("path", "web"), DB, endpoint("path", "db")));
    await(() -> !connect(second).fetch().startsWith(NOT_AN_ENDPOINT));
    assertThat(connect(second).fetch()).isEqualTo("spiffe://test/db");
  }

  private static List<Integer> indexes(NetworkNamespace namespace) {
    try (Kernel kernel = LinuxKernel.open(namespace)) {
      LinkState link = kernel.link("eth0").orElseThrow();
      return List.of(link.index(), link.peer().index());
    }
  }

  @Test
  void aContainerThatAppearsLateIsServedUntilItsGrantEnds() throws Exception {
    Files.createFile(root.resolve("path"));
    grant(Map.of(WEB, endpoint("path", "web")));
    await(() -> problems().contains("not a container's namespace"));
    NetworkNamespace container = namespace();
    point("path", container);
    await(() -> !problems().contains("not a container's namespace"));
    attach(container, WEB, "eth0");
    await(() -> problems().equals("[]"));
    RawClient client = connect(container);
    assertThat(client.fetch()).isEqualTo("spiffe://test/web");

    attach(container, DB, "eth1");
    point("alias", container);
    grant(Map.of(WEB, endpoint("path", "web"), DB, endpoint("alias", "db")));
    assertThat(client.next()).isEqualTo("spiffe://test/db spiffe://test/web");
    grant(Map.of(WEB, endpoint("path")));
    assertThat(client.next()).isEqualTo("7 not selected");

    String path = root.resolve("path").toString();
    grant(Map.of(WEB, new Grants.Endpoint(path, MAC, List.of(), List.of(), true, "no voter")));
    await(() -> connect(container).fetch().equals("14 no voter"));
    grant(Map.of());
    assertThat(client.next()).isEqualTo(RawClient.CLOSED);
    awaitNoListener(container);
  }

  @Test
  void aTakenPortIsAProblemUntilItIsFree() throws Exception {
    NetworkNamespace container = namespace();
    attach(container, WEB, "eth0");
    point("path", container);
    try (var _ = container.call(() -> new ServerSocket(ListenerSet.ADDRESS.getPort()))) {
      grant(Map.of(WEB, endpoint("path", "web")));
      await(() -> problems().contains("port 7943 is free"));
    }
    await(() -> problems().equals("[]"));
    assertThat(connect(container).fetch()).isEqualTo("spiffe://test/web");
  }

  private Path socketFile() {
    return root.resolve("workload-api/api.sock");
  }

  private RawClient connectUnix(NetworkNamespace namespace) throws Exception {
    await(() -> Files.exists(socketFile()));
    return keep(
        new RawClient(
            namespace.call(() -> SocketChannel.open(UnixDomainSocketAddress.of(socketFile())))));
  }

  private NetworkNamespace container(String id) throws IOException {
    NetworkNamespace container = namespace();
    attach(container, id, "eth0");
    point(id, container);
    return container;
  }

  /** All clients are this process, so its ID cannot be what tells them apart. */
  @Test
  void theUnixSocketServesEachCallerWhatItsNamespaceHas() throws Exception {
    NetworkNamespace web = container(WEB);
    NetworkNamespace db = container(DB);
    grant(Map.of(WEB, endpoint(WEB, "web"), DB, endpoint(DB, "db")));
    assertThat(connect(web).fetch()).isEqualTo("spiffe://test/web");

    RawClient client = connectUnix(web);
    assertThat(client.fetch()).isEqualTo("spiffe://test/web");
    assertThat(connectUnix(db).fetch()).isEqualTo("spiffe://test/db");
    assertThat(connectUnix(host).fetch()).isEqualTo(RawClient.CLOSED);
    NetworkNamespace successor = container("c".repeat(32));
    assertThat(connectUnix(successor).fetch()).isEqualTo(RawClient.CLOSED);

    point(WEB, successor);
    assertThat(client.next()).startsWith(NOT_AN_ENDPOINT);
    assertThat(client.next()).isEqualTo(RawClient.CLOSED);
    assertThat(connectUnix(successor).fetch()).startsWith(NOT_AN_ENDPOINT);
    assertThat(connectUnix(web).fetch()).isEqualTo(RawClient.CLOSED);
  }

  @Test
  void theUnixSocketIsBoundedAndReturnsToTheSameDirectory() throws Exception {
    NetworkNamespace web = container(WEB);
    grant(Map.of(WEB, endpoint(WEB, "web")));
    await(() -> connectUnix(web).fetch().equals("spiffe://test/web"));
    for (int i = 1; i < 32; i++) {
      assertThat(connectUnix(web).fetch()).isEqualTo("spiffe://test/web");
    }
    assertThat(connectUnix(web).fetch()).isEqualTo(RawClient.CLOSED);

    Object directory = Files.getAttribute(root.resolve("workload-api"), "unix:ino");
    service.close();
    startService();
    grant(Map.of(WEB, endpoint(WEB, "web")));
    await(() -> {
      try {
        return connectUnix(web).fetch().equals("spiffe://test/web");
      } catch (CompletionException _) {
        return false; // the old socket refuses
      }
    });
    assertThat(Files.getAttribute(root.resolve("workload-api"), "unix:ino")).isEqualTo(directory);

    Files.delete(socketFile());
    grant(Map.of(WEB, endpoint(WEB, "web")));
    assertThat(connectUnix(web).fetch()).isEqualTo("spiffe://test/web");
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void goSpiffeGetsBundlesAndRenewalsAlsoAfterAPause(boolean unix) throws Exception {
    String built = System.getenv().getOrDefault("GO_SPIFFE", "");
    new Prerequisite("spiffe")
        .require(!built.isEmpty(), "run testing/identity/fetch DIR and set GO_SPIFFE=DIR");
    NetworkNamespace container = container(WEB);
    grant(Map.of(WEB, endpoint(WEB, "web")));
    await(() -> connectUnix(container).fetch().equals("spiffe://test/web"));
    ProcessBuilder command = Programs.command(built + "/client").redirectErrorStream(true);
    command
        .environment()
        .put("SPIFFE_ENDPOINT_SOCKET", unix ? "unix://" + socketFile() : "tcp://127.0.0.11:7943");
    Process client = container.call(command::start);
    open.push(client::destroyForcibly);
    BufferedReader lines = client.inputReader(StandardCharsets.UTF_8);
    assertThat(lines.readLine()).isEqualTo("spiffe://test/web");

    // Enough renewals to exhaust any flow-control window that the client has announced.
    signal(client, "STOP");
    List<String> names = Collections.nCopies(1_000, "a-long-container-name");
    for (int i = 0; i < 20; i++) {
      Grants.Svid large = Issued.svid("web", null, names);
      service.update(Issued.grants(Map.of(WEB, endpoint(WEB, "web")), large));
      Thread.sleep(50);
    }
    grant(Map.of(WEB, endpoint(WEB, "db")));
    signal(client, "CONT");
    assertThat(lines.lines().dropWhile("spiffe://test/web"::equals).findFirst())
        .contains("spiffe://test/db");
  }

  private static void signal(Process process, String name) throws Exception {
    assertThat(
            Programs.command("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor())
        .isZero();
  }

  @Test
  void filesBelongToTheOwnerAsTheContainersMapIt() throws Exception {
    Prerequisite.NETNS.require(
        Files.readString(Path.of("/proc/self/uid_map")).contains("4294967295")
            && Files.getAttribute(root, "unix:uid").equals(0),
        "needs root");
    Grants.Svid svid = Issued.svid("web", new FileOwner(999, 998));
    FileOwners owners = new FileOwners(Optional::empty);
    List<String> failures = new ArrayList<>();
    Function<Map<String, Grants.Endpoint>, FileOwner> ownerWith =
        endpoints ->
            host.call(
                () -> owners.resolve(Issued.grants(endpoints, svid), failures::add).get("web"));
    Grants.Endpoint first = remapped("first", "0 100000 500\n500 200000 1000\n");
    FileOwner mapped = new FileOwner(200_499, 200_498);

    assertThat(ownerWith.apply(Map.of())).isEqualTo(svid.files());
    assertThat(ownerWith.apply(Map.of(WEB, first))).isEqualTo(mapped);
    assertThat(ownerWith.apply(Map.of())).as("until it restarts").isEqualTo(mapped);
    assertThat(failures).isEmpty();

    Grants.Endpoint second = remapped("second", "0 300000 65536\n");
    assertThat(ownerWith.apply(Map.of(WEB, second, DB, first))).isEqualTo(mapped);
    assertThat(failures).singleElement().asString().contains("map users differently");

    point("plain", namespace());
    assertThat(ownerWith.apply(Map.of(WEB, endpoint("plain", "web")))).isEqualTo(svid.files());
  }

  /** An endpoint in a user namespace with this map of users and groups. */
  private Grants.Endpoint remapped(String path, String map) throws IOException {
    Process process = Programs.command("unshare", "-Un", "sh", "-c", "echo $$; read line").start();
    open.push(process::destroyForcibly);
    Path directory = Path.of("/proc", process.inputReader(StandardCharsets.UTF_8).readLine());
    Files.writeString(directory.resolve("uid_map"), map);
    Files.writeString(directory.resolve("gid_map"), map);
    Files.createSymbolicLink(root.resolve(path), directory.resolve("ns/net"));
    return endpoint(path, "web");
  }

  @Test
  void onlyLoopbackClientsAreServed() throws Exception {
    NetworkNamespace container = namespace();
    attach(container, WEB, "eth0");
    try (Kernel kernel = LinuxKernel.open(container)) {
      kernel.change(new KernelChange.PutAddress("eth0", IpPrefix.parse("192.0.2.1/24")));
    }
    point("path", container);
    grant(Map.of(WEB, endpoint("path", "web")));
    assertThat(connect(container).fetch()).isEqualTo("spiffe://test/web");

    InetSocketAddress api = ListenerSet.ADDRESS;
    InetAddress source = InetAddress.ofLiteral("192.0.2.1");
    Socket socket = container.call(() -> new Socket(api.getAddress(), api.getPort(), source, 0));
    assertThat(keep(new RawClient(socket)).fetch()).isEqualTo(RawClient.CLOSED);
  }
}
