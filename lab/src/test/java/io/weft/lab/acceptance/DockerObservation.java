package io.weft.lab.acceptance;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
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
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** What running containers resolve and reach. An address is written as {@code SLOT@NETWORK}. */
final class DockerObservation {
  private static final int TIMEOUT_MILLIS = 700;
  private static final String LIST =
      "docker ps -q | xargs -r docker inspect -f '{{.Config.Labels.slot}} {{.State.Pid}}{{range $name, $n := .NetworkSettings.Networks}} {{$name}} {{$n.IPAddress}}{{end}}'";

  private final Map<String, Path> namespaces = new TreeMap<>();
  private final Map<String, String> endpointsByAddress = new TreeMap<>();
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
    for (String line : host.sh(LIST).lines().toList()) {
      String[] fields = line.split(" ", -1);
      namespaces.put(fields[0], host.path("/proc/" + fields[1] + "/ns/net"));
      for (int i = 2; i < fields.length; i += 2) {
        endpointsByAddress.put(fields[i + 1], fields[0] + "@" + fields[i]);
      }
    }
  }

  Map<String, String> endpointsByAddress() {
    return endpointsByAddress;
  }

  /** One line for each lookup or request that succeeds. */
  Set<String> probe() {
    Map<String, CompletableFuture<String>> probes = new TreeMap<>();
    namespaces.forEach(
        (slot, netns) -> {
          for (String name : names()) {
            probes.put(slot + " resolves " + name, in(netns, () -> resolve(name)));
          }
          endpointsByAddress.forEach(
              (ip, endpoint) ->
                  probes.put(slot + " reaches " + endpoint, in(netns, () -> get(ip, 80))));
          probes.put(slot + " reaches outside", in(netns, () -> get("192.0.2.254", 80)));
          int port = DockerOperations.FIRST_PORT + Integer.parseInt(slot);
          String host = "192.0.2." + hostOfSlot.applyAsInt(Integer.parseInt(slot));
          probes.put("outside reaches port " + port, in(outside, () -> get(host, port)));
          namespaces.forEach(
              (client, from) ->
                  probes.put(client + " reaches port " + port, in(from, () -> get(host, port))));
        });
    Set<String> facts = new TreeSet<>();
    probes.forEach(
        (probe, result) -> {
          if (!result.join().isEmpty()) {
            facts.add(probe + ": " + result.join());
          }
        });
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

  @SuppressWarnings("BanJNDI") // the JDK's DNS client, which loads no objects
  private String resolve(String name) throws NamingException {
    Properties settings = new Properties();
    settings.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.setProperty(Context.PROVIDER_URL, "dns://127.0.0.11");
    settings.setProperty("com.sun.jndi.dns.timeout.initial", Integer.toString(TIMEOUT_MILLIS));
    settings.setProperty("com.sun.jndi.dns.timeout.retries", "1");
    DirContext dns = new InitialDirContext(settings);
    try {
      Attribute records = dns.getAttributes(name, new String[] {"A"}).get("A");
      return records == null
          ? ""
          : Collections.list(records.getAll()).stream()
              .map(ip -> endpointsByAddress.getOrDefault(ip.toString(), ip.toString()))
              .sorted()
              .collect(joining(" "));
    } catch (NamingException _) {
      return "";
    } finally {
      dns.close();
    }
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
