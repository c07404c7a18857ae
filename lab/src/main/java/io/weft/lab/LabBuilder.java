package io.weft.lab;

import io.weft.gossip.IpText;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.lifecycle.AgentProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** Builds a lab, saving its state after each step so that a partial lab can be removed. */
final class LabBuilder {
  private static final int PARALLEL_JOINS = 4;

  private final LabDirectory folder;
  private final LabOptions options;
  private final AgentProgram program;
  private final LabProgress progress;
  private final LabSetup setup;
  private final List<LabState.Host> hosts = new ArrayList<>();
  private LabState state;

  LabBuilder(LabDirectory folder, LabOptions options, AgentProgram program, LabProgress progress) {
    this.folder = folder;
    this.options = options;
    this.program = program;
    this.progress = progress;
    this.setup = new LabSetup(folder, program);
    this.state =
        new LabState(
            options.name(),
            options.driver(),
            options.underlayMtu(),
            false,
            null,
            List.of(),
            List.of(),
            null,
            new TreeMap<>(),
            List.of());
  }

  /** The caller has created and locked the directory. */
  LabState build() throws IOException {
    progress.begun("hosts");
    buildNetwork();
    progress.done(
        "hosts",
        options.hosts() == 1
            ? "created 1 host, a network namespace behind a lab router"
            : "created "
                + options.hosts()
                + " hosts, each a network namespace behind a lab router");
    progress.begun("init");
    prepareHosts();
    bootstrapFirst();
    progress.done("init", "host " + founder().host() + " is the first node of a new cluster");
    progress.begun("join");
    String token = token();
    joinOthers(token);
    if (options.hosts() > 1) {
      progress.done(
          "join",
          founder().host() != 1
              ? "the other hosts have joined by token"
              : options.hosts() == 2
                  ? "host 2 has joined by token"
                  : "hosts 2.." + options.hosts() + " have joined by token");
    }
    progress.begun("alive");
    LabAgents.awaitAllAlive(folder, hosts);
    progress.done("alive", "every host sees every other alive");
    write(true);
    return state;
  }

  LabState buildNetwork() throws IOException {
    folder.write(state);
    try (NetworkNamespace wire = NetworkNamespace.createPrivate()) {
      LabState.Namespace wireRef = hold(wire, "wire");
      state =
          new LabState(
              state.name(),
              state.driver(),
              state.underlayMtu(),
              false,
              wireRef,
              List.of(),
              List.of(),
              null,
              state.lossPercent(),
              List.of());
      folder.write(state);
      LabNetwork.prepareWire(wire);
      for (NatOptions nat : options.topology().nats()) {
        state = state.withNat(buildNat(wire, nat));
      }
      for (int host = 1; host <= options.hosts(); host++) {
        try (NetworkNamespace namespace = NetworkNamespace.createPrivate()) {
          LabState.Namespace held = hold(namespace, "h" + host);
          InetAddress address = connect(wire, namespace, host);
          hosts.add(
              new LabState.Host(
                  host, held, null, IpText.of(address), folder.socket(host).toString()));
        }
      }
    }
    write(false);
    return state;
  }

  private LabState.Nat buildNat(NetworkNamespace wire, NatOptions nat) throws IOException {
    int id = nat.hosts().getFirst();
    try (NetworkNamespace outer = NetworkNamespace.createPrivate()) {
      LabState.Namespace held = hold(outer, (nat.doubled() ? "carrier" : "nat") + id);
      String address = IpText.of(NatRouter.connectToWire(wire, outer, nat, options.underlayMtu()));
      if (!nat.doubled()) {
        return new LabState.Nat(nat, address, held, held);
      }
      try (NetworkNamespace inner = NetworkNamespace.createPrivate()) {
        NatRouter.connectToCarrier(outer, inner, nat, options.underlayMtu());
        return new LabState.Nat(nat, address, held, hold(inner, "nat" + id));
      }
    }
  }

  private InetAddress connect(NetworkNamespace wire, NetworkNamespace namespace, int host) {
    LabState.Nat nat = state.nat(host).orElse(null);
    if (nat == null) {
      LabNetwork.connect(wire, namespace, host, options.underlayMtu(), options.underlay());
      return LabNetwork.addresses(host, options.underlay()).getFirst();
    }
    try (NetworkNamespace router = nat.inner().open()) {
      return NatRouter.connectHost(router, namespace, nat.options(), host, options.underlayMtu());
    }
  }

  /** The first host that the others can reach. */
  private LabState.Host founder() {
    return hosts.stream()
        .filter(host -> state.nat(host.host()).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private LabState.Namespace hold(NetworkNamespace namespace, String suffix) throws IOException {
    ProcessRef holder = LabProcesses.startHolder(folder, namespace);
    if (folder.machineRoot()) {
      Path bound = folder.boundNamespace(suffix);
      NetworkNamespace.shareNames(LabDirectory.NAMED_NAMESPACES);
      namespace.bindTo(bound);
      return new LabState.Namespace(holder, bound.toString(), null);
    }
    String proc = "/proc/" + holder.pid() + "/ns/";
    return new LabState.Namespace(holder, proc + "net", proc + "user");
  }

  private void prepareHosts() throws IOException {
    for (LabState.Host host : hosts) {
      Files.createDirectory(folder.host(host.host()));
      Files.writeString(
          folder.config(host.host()), AgentConfigFile.text(folder, host.host(), options));
      if (options.disks()) {
        folder.disk(host.host()).create();
      }
      if (options.clocks()) {
        folder.clock(host.host()).set(0);
      }
    }
  }

  private void bootstrapFirst() throws IOException {
    LabState.Host first = founder();
    setup.found(first);
    startAgent(first);
    LabAgents.awaitAnswer(folder, founder());
  }

  private @Nullable String token() {
    if (options.hosts() == 1) {
      return null;
    }
    return setup.token(founder(), options.hosts() - 1);
  }

  private void joinOthers(@Nullable String token) throws IOException {
    if (token == null) {
      return;
    }
    LabState.Host first = founder();
    try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_JOINS)) {
      List<CompletableFuture<Void>> joins = new ArrayList<>();
      for (LabState.Host host : hosts.stream().filter(other -> !other.equals(first)).toList()) {
        joins.add(
            CompletableFuture.runAsync(
                () -> {
                  try {
                    setup.join(host, first, token);
                    startAgent(host);
                  } catch (IOException e) {
                    throw new CompletionException(e);
                  }
                },
                threads));
      }
      awaitAll(joins);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case ApiException refused -> throw refused;
        case IOException io -> throw io;
        case null, default -> throw new CompletionException(e.getCause());
      }
    }
  }

  private static void awaitAll(List<CompletableFuture<Void>> joins) throws ExecutionException {
    try {
      for (CompletableFuture<Void> join : joins) {
        join.get();
      }
    } catch (InterruptedException e) {
      // With the flag set, closing the executor interrupts its threads.
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "interrupted", e);
    }
  }

  private void startAgent(LabState.Host host) throws IOException {
    ProcessRef agent = LabAgents.start(folder, host, program);
    synchronized (this) {
      hosts.set(host.host() - 1, host.withAgent(agent));
      write(false);
    }
  }

  private void write(boolean complete) throws IOException {
    state = state.with(hosts, complete);
    folder.write(state);
  }
}
