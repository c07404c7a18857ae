package io.weft.lab.acceptance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * What running containers saw as they started, and what they resolve and reach. An address is
 * written as {@code SLOT@NETWORK}.
 */
final class DockerObservation {
  private static final int TIMEOUT_MILLIS = 700;
  private static final String LIST = "docker ps -qf label=slot | xargs -r docker inspect";

  private final Map<String, Path> namespaces = new TreeMap<>();
  private final Map<String, String> endpointsByAddress = new TreeMap<>();
  private final Map<String, StartReport> starts = new TreeMap<>();
  private final Set<String> labelled = new TreeSet<>();
  private final Set<String> unhealthy = new TreeSet<>();
  private final Path outside;
  private final IntUnaryOperator hostOfSlot;

  DockerObservation(DockerHosts hosts, IntUnaryOperator hostOfSlot) {
    this.hostOfSlot = hostOfSlot;
    outside = hosts.router().path("/proc/1/ns/net");
    IntStream.range(0, DockerOperations.CONTAINERS)
        .map(hostOfSlot)
        .distinct()
        .mapToObj(hosts::host)
        .forEach(this::list);
  }

  private void list(Host host) {
    var networks = StartReport.networksOf(host);
    boolean onBridges = !Files.exists(host.path("/run/weft"));
    for (JsonNode container : inspectAll(host)) {
      JsonNode labels = container.at("/Config/Labels");
      String slot = labels.path("slot").asString();
      Path process = host.path("/proc/" + container.at("/State/Pid").asInt());
      namespaces.put(slot, process.resolve("ns/net"));
      boolean publishes = !container.at("/HostConfig/PortBindings").isEmpty();
      starts.put(
          slot,
          new StartReport(
              process.resolve("root"),
              container.path("Id").asString(),
              networks,
              publishes,
              onBridges));
      container
          .at("/NetworkSettings/Networks")
          .forEachEntry((name, network) ->
              endpointsByAddress.put(network.path("IPAddress").asString(), slot + "@" + name));
      if (labels.has("weft.service.name")) {
        labelled.add(slot);
      }
      if (container.path("Config").has("Healthcheck") && !becomesHealthy(host, container, slot)) {
        unhealthy.add(slot);
      }
    }
  }

  /** Docker 20.10 does not resume checks after a live restore, so the status stays as it was. */
  private static boolean becomesHealthy(Host host, JsonNode container, String slot) {
    long startedMillis = Instant.parse(container.at("/State/StartedAt").asString()).toEpochMilli();
    boolean restored = startedMillis < host.path("/run/docker.pid").toFile().lastModified();
    return (restored && host.dockerVersion() == 20)
        ? container.at("/State/Health/Status").asString().equals("healthy")
        : !Files.exists(host.path(DockerOperations.SICK + "/" + slot));
  }

  private static JsonNode inspectAll(Host host) {
    return new ObjectMapper().readTree(host.sh(LIST));
  }

  /** The networks that the slot's service may be on. */
  private List<String> serviceNetworks(String slot) {
    return DockerOperations.WITH_SERVICES.stream().filter(network -> isOn(slot, network)).toList();
  }

  private boolean isOn(String slot, String network) {
    return endpointsByAddress.containsValue(slot + "@" + network);
  }

  /** Whether a service is still on a network that its container has left. */
  boolean hasMovingService(Map<String, String> networkByService) {
    return labelled.stream()
        .anyMatch(slot -> {
          String network = networkByService.get(DockerOperations.SERVICE + slot);
          return network != null && !isOn(slot, network);
        });
  }

  /** Bridges have no services, so these facts follow from the containers' labels and health. */
  Set<String> expectedServices(Map<String, String> networkByService) {
    Set<String> facts = new TreeSet<>();
    for (String slot : labelled) {
      List<String> allowed = serviceNetworks(slot);
      if (!allowed.isEmpty() && !unhealthy.contains(slot)) {
        String service = DockerOperations.SERVICE + slot;
        String chosen = networkByService.getOrDefault(service, "");
        String network = allowed.contains(chosen) ? chosen : allowed.getFirst();
        namespaces.keySet().stream()
            .filter(client -> isOn(client, network))
            .forEach(client -> facts.add(client + " reaches " + service + ": " + slot));
      }
    }
    return facts;
  }

  /**
   * A bridge's fact as it should be on Weft, where a shared name omits unhealthy containers unless
   * no other has it, or the client does.
   */
  String withoutUnhealthy(String fact) {
    String[] parts = fact.split(": ", 2);
    if (!parts[0].contains(" resolves ") || parts[1].contains("@" + DockerOperations.LOCAL)) {
      return fact;
    }
    String client = fact.substring(0, fact.indexOf(' '));
    String healthy =
        Stream.of(parts[1].split(" ", -1))
            .filter(endpoint -> !unhealthy.contains(endpoint.split("@", 2)[0]))
            .collect(joining(" "));
    return healthy.isEmpty() || parts[1].contains(client + "@") ? fact : parts[0] + ": " + healthy;
  }

  /** Whether the fact is a published port of a container that has only the internal network. */
  boolean exposesInternalContainer(String fact) {
    String slot = fact.substring(fact.lastIndexOf(' ') + 1);
    return fact.contains(" reaches port ")
        && endpointsByAddress.values().stream()
            .filter(endpoint -> endpoint.startsWith(slot + "@"))
            .allMatch(endpoint -> endpoint.endsWith("@" + DockerOperations.INTERNAL));
  }

  Map<String, String> endpointsByAddress() {
    return endpointsByAddress;
  }

  /** One line for each lookup or request that succeeds. */
  Set<String> probe() {
    Map<String, CompletableFuture<String>> probes = new TreeMap<>();
    namespaces.forEach((slot, netns) -> {
      for (String name : names()) {
        probes.put(slot + " resolves " + name, in(netns, () -> resolve(name)));
      }
      for (int backend = 0; backend < DockerOperations.CONTAINERS; backend++) {
        String service = DockerOperations.SERVICE + backend;
        probes.put(slot + " reaches " + service, in(netns, () -> getByName(service)));
      }
      endpointsByAddress.forEach((ip, endpoint) -> {
        probes.put(slot + " reaches " + endpoint, in(netns, () -> get(ip, 80)));
        probes.put(slot + " names " + endpoint, in(netns, () -> reverse(ip)));
      });
      probes.put(slot + " reaches outside", in(netns, () -> get("192.0.2.254", 80)));
      int port = DockerOperations.FIRST_PORT + Integer.parseInt(slot);
      String host = "192.0.2." + hostOfSlot.applyAsInt(Integer.parseInt(slot));
      probes.put("outside reaches port " + port, in(outside, () -> get(host, port)));
      namespaces.forEach((client, from) ->
          probes.put(client + " reaches port " + port, in(from, () -> get(host, port))));
    });
    Set<String> facts = new TreeSet<>();
    probes.forEach((probe, result) -> {
      if (!result.join().isEmpty()) {
        facts.add(probe + ": " + result.join());
      }
    });
    starts.forEach(
        (slot, report) -> report.facts().forEach(fact -> facts.add(slot + " starts with " + fact)));
    return facts;
  }

  private static List<String> names() {
    List<String> names = new ArrayList<>(DockerOperations.NAMES);
    DockerOperations.NAMES.forEach(name -> names.add(name + ".zulu"));
    return names;
  }

  private static CompletableFuture<String> in(Path netns, Callable<String> probe) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (NetworkNamespace namespace = NetworkNamespace.open(netns)) {
            return namespace.call(probe);
          }
        },
        Thread::startVirtualThread);
  }

  private String resolve(String name) throws NamingException {
    return lookup(name, "A").stream()
        .map(ip -> endpointsByAddress.getOrDefault(ip, ip))
        .sorted()
        .collect(joining(" "));
  }

  private static String reverse(String ip) throws NamingException {
    String name = String.join(".", List.of(ip.split("\\.", -1)).reversed()) + ".in-addr.arpa";
    return lookup(name, "PTR").stream().findFirst().orElse("");
  }

  @SuppressWarnings("BanJNDI") // the JDK's DNS client, which loads no objects
  private static List<String> lookup(String name, String type) throws NamingException {
    Properties settings = new Properties();
    settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.setProperty(Context.PROVIDER_URL, "dns://127.0.0.11");
    settings.setProperty("com.sun.jndi.dns.timeout.initial", Integer.toString(TIMEOUT_MILLIS));
    settings.setProperty("com.sun.jndi.dns.timeout.retries", "1");
    DirContext dns = new InitialDirContext(settings);
    try {
      Attribute records = dns.getAttributes(name, new String[] {type}).get(type);
      return records == null
          ? List.of()
          : Collections.list(records.getAll()).stream().map(Object::toString).toList();
    } catch (NamingException _) {
      return List.of();
    } finally {
      dns.close();
    }
  }

  private String getByName(String name) throws NamingException {
    String ip = resolve(name);
    return ip.isEmpty() ? "" : get(ip, 80);
  }

  private static String get(String ip, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(ip, port), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII)
          .replaceFirst("(?s).*\r\n\r\n", "")
          .strip();
    } catch (IOException _) {
      return "";
    }
  }
}
