package io.weft.node.lab;

import io.weft.gossip.IpText;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.detached.EncryptorProcess;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.Processes;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * A cluster of real agents on this machine, a network namespace per host, to experiment on. Each
 * method reads the lab's state anew and writes it back under a lock, so that commands in several
 * shells may be used at once.
 */
public final class Lab {
  /** The system property by which the launcher says where it lies. */
  public static final String HOME_PROPERTY = "weft.home";

  private final LabFolder folder;
  private final AgentProgram program;

  /** The lab of that name, whether it is up or not. */
  public Lab(String name, AgentProgram program) {
    this(LabFolder.of(name), program);
  }

  Lab(LabFolder folder, AgentProgram program) {
    this.folder = folder;
    this.program = program;
  }

  /**
   * Builds the lab and waits until all its agents see each other alive.
   *
   * @param progress hears of each step
   * @param keepFailed leave what was built when building fails
   * @throws ApiException of kind REFUSED when there is one already, or an agent does not come up
   */
  public LabView up(LabOptions options, LabProgress progress, boolean keepFailed)
      throws IOException {
    if (folder.exists() || (folder.machineRoot() && !folder.boundNamespaces().isEmpty())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "lab "
              + folder.name()
              + " is up already, or something is left of it: 'weft lab down"
              + nameFlag()
              + "' removes it");
    }
    folder.create();
    try (FileChannel _ = folder.lock()) {
      return LabView.of(new LabBuilder(folder, options, program, progress).build());
    } catch (IOException | RuntimeException e) {
      if (!keepFailed) {
        down();
      }
      throw e;
    }
  }

  /**
   * Removes everything but the mount of /run/netns, which is the machine's; does nothing when there
   * is nothing. True when there was something.
   */
  public boolean down() throws IOException {
    for (LabDisk disk : folder.disks()) {
      disk.thaw(); // who waits for it does not end
    }
    int killed = LabProcesses.killAll(folder);
    for (LabDisk disk : folder.disks()) {
      disk.unmount();
    }
    List<Path> bound = folder.machineRoot() ? folder.boundNamespaces() : List.of();
    bound.forEach(NetworkNamespace::unbind);
    boolean existed = folder.exists();
    folder.delete();
    return existed || killed > 0 || !bound.isEmpty();
  }

  /** The same lab, where agents that are started are those of another build. */
  public Lab running(AgentProgram other) {
    return new Lab(folder, other);
  }

  /** The lab as it is now. */
  public LabView status() {
    return LabView.of(state());
  }

  /** How many hosts it has. */
  public int hosts() {
    return state().hosts().size();
  }

  /** The last lines of what a host's agent wrote; none when it never ran. */
  public List<String> lastLines(int host, int count) {
    return LabAgents.lastLines(folder.log(host), count);
  }

  /** The socket of a host's agent. */
  public Path socket(int host) {
    return Path.of(state().host(host).socket());
  }

  /**
   * Becomes a command on a host: this process goes on as that program, so that the terminal, the
   * signals and the exit code are its own.
   *
   * @throws IOException when there is no such program, or it cannot be run; else never returns
   */
  public void become(int host, List<String> command) throws IOException {
    LabState.Host target = state().host(host);
    Map<String, String> environment = new TreeMap<>(System.getenv());
    environment.put(LabProcesses.VARIABLE, folder.path().toString());
    environment.put("WEFT_SOCKET", target.socket());
    List<String> program = withWeftFound(command);
    try (NetworkNamespace namespace = open(target.namespace())) {
      namespace.run(() -> Processes.exec(program, environment));
    } catch (LibcException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** So that "lab exec 1 -- weft members" runs the weft that is running, on the PATH or not. */
  private static List<String> withWeftFound(List<String> command) {
    String home = System.getProperty(HOME_PROPERTY);
    if (home == null || !command.getFirst().equals("weft")) {
      return command;
    }
    List<String> found = new ArrayList<>(command);
    found.set(0, Path.of(home, "weft").toString());
    return found;
  }

  /**
   * A namespace of its own on that host's machine, for an endpoint: held by a process of the lab's
   * until {@link #down}.
   *
   * @return its path, as nsenter takes it
   */
  public Path newEndpointNamespace() throws IOException {
    state();
    try (NetworkNamespace namespace = NetworkNamespace.createPrivate()) {
      ProcessRef holder = LabProcesses.startHolder(folder, namespace);
      return Path.of("/proc", Integer.toString(holder.pid()), "ns", "net");
    }
  }

  /** Puts this partition in the place of any former one. */
  public LabView partition(Partition partition) throws IOException {
    return faults(
        state ->
            state.withCuts(List.copyOf(partition.cuts(state.hosts().size())), partition.only()));
  }

  /** Ends partition and loss. */
  public LabView heal() throws IOException {
    return faults(state -> state.withCuts(List.of(), null).withLoss(new TreeMap<>()));
  }

  /** Loses a share of what a host sends and of what it is sent; 0 ends that. */
  public LabView loss(int host, double percent) throws IOException {
    if (!(percent >= 0 && percent <= 100)) {
      throw new ApiException(ErrorKind.USAGE, "a loss is 0% to 100%, not " + percent + "%");
    }
    return faults(
        state -> {
          SortedMap<Integer, Double> loss = new TreeMap<>(state.lossPercent());
          if (percent == 0) {
            loss.remove(state.host(host).host());
          } else {
            loss.put(state.host(host).host(), percent);
          }
          return state.withLoss(loss);
        });
  }

  private LabView faults(UnaryOperator<LabState> change) throws IOException {
    return update(
        state -> {
          LabState next = change.apply(state);
          LabState.Namespace wire = state.wire();
          if (wire == null) {
            throw notWhole();
          }
          try (NetworkNamespace namespace = open(wire)) {
            LabNetwork.setFaults(
                namespace, new TreeSet<>(next.cuts()), next.cutOnly(), next.lossPercent());
          } catch (LibcException e) {
            if (LabNetwork.isUnsupported(e)) {
              throw new ApiException(
                  ErrorKind.REFUSED,
                  "this kernel has no nf_tables (inet, numgen), which partitions and loss need: "
                      + e.getMessage(),
                  e);
            }
            throw e;
          }
          return next;
        });
  }

  /**
   * Ends the agents of these hosts at once, as a power failure of the processes would. As with
   * {@link #stop}, {@link #cont} and {@link #start}: what is so already is done, what cannot be is
   * refused.
   */
  public LabView kill(int... hosts) throws IOException {
    return end(ProcessRef.SIGKILL, hosts);
  }

  /** Has the agents of these hosts end in order, as a service manager does. */
  public LabView terminate(int... hosts) throws IOException {
    return end(ProcessRef.SIGTERM, hosts);
  }

  private LabView end(int signal, int... hosts) throws IOException {
    return update(
        state -> {
          List<ProcessRef> agents =
              Arrays.stream(hosts)
                  .mapToObj(host -> state.host(host).agent())
                  .filter(Objects::nonNull)
                  .toList();
          agents.forEach(agent -> agent.signal(signal));
          // A frozen one hears of it only when it goes on.
          agents.forEach(agent -> agent.signal(ProcessRef.SIGCONT));
          agents.forEach(LabAgents::awaitGone);
          return state;
        });
  }

  /**
   * Ends agents and encryptors of these hosts at once, and has their disks lose all that was not
   * synced.
   */
  public LabView cutPower(int... hosts) throws IOException {
    List<LabDisk> disks = disks(hosts);
    for (LabDisk disk : disks) {
      disk.thaw(); // who waits for it does not end
    }
    kill(hosts);
    return update(
        state -> {
          for (int host : hosts) {
            try (NetworkNamespace namespace = open(state.host(host).namespace())) {
              namespace.call(EncryptorProcess::all).forEach(EncryptorProcess::end);
            }
          }
          for (LabDisk disk : disks) {
            disk.cutPower();
          }
          return state;
        });
  }

  /** Has all writes to the disks of these hosts wait for so long, and returns when they go on. */
  public LabView stall(int millis, int... hosts) throws IOException {
    List<LabDisk> disks = disks(hosts);
    return update(
        state -> {
          try {
            for (LabDisk disk : disks) {
              disk.freeze();
            }
            LabProcesses.pause(millis);
          } finally {
            for (LabDisk disk : disks) {
              disk.thaw();
            }
          }
          return state;
        });
  }

  private List<LabDisk> disks(int... hosts) {
    List<LabDisk> disks = Arrays.stream(hosts).mapToObj(folder::disk).toList();
    if (!disks.stream().allMatch(LabDisk::exists)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the hosts of this lab share the machine's disk: build it with --disks");
    }
    return disks;
  }

  /** Freezes the agents of these hosts. */
  public LabView stop(int... hosts) throws IOException {
    return signal(hosts, ProcessRef.SIGSTOP);
  }

  /** Lets frozen agents go on. */
  public LabView cont(int... hosts) throws IOException {
    return signal(hosts, ProcessRef.SIGCONT);
  }

  private LabView signal(int[] hosts, int signal) throws IOException {
    return update(
        state -> {
          Arrays.stream(hosts)
              .mapToObj(host -> state.runningAgent(host))
              .toList()
              .forEach(agent -> agent.signal(signal));
          return state;
        });
  }

  /** Starts the agents of these hosts again, all at once, and waits until each answers. */
  public LabView start(int... hosts) throws IOException {
    return update(
        state -> {
          List<LabState.Host> started = new ArrayList<>();
          for (int host : hosts) {
            if (!isRunning(state, host)) {
              started.add(state.host(host));
            }
          }
          LabState next = state;
          for (int i = 0; i < started.size(); i++) {
            LabState.Host host = started.get(i);
            started.set(i, host.withAgent(LabAgents.start(folder, host, program)));
            next = next.with(started.get(i));
            folder.write(next);
          }
          started.forEach(host -> LabAgents.awaitAnswer(folder, host));
          return next;
        });
  }

  /** Whether agents can have wall clocks of their own: this machine has libfaketime. */
  public static boolean canHaveClocks() {
    return LabClock.library().isPresent();
  }

  /**
   * Puts the wall clocks of these hosts' agents off by so much; they see it within two seconds.
   *
   * @param millis ahead of the machine's clock, or behind it when negative
   */
  public LabView clock(long millis, int... hosts) throws IOException {
    return update(
        state -> {
          for (int number : hosts) {
            LabClock clock = folder.clock(state.host(number).host());
            if (!clock.exists()) {
              throw new ApiException(
                  ErrorKind.REFUSED,
                  "the agents of this lab have the machine's clock: build it with --clocks");
            }
            clock.set(millis);
          }
          return state;
        });
  }

  /**
   * Has these hosts leave the cluster for good, one after the other, and each join it again as a
   * new one, with an empty disk. A host that has left and not joined yet only joins.
   */
  public LabView rejoin(int... hosts) throws IOException {
    return update(
        state -> {
          LabSetup setup = new LabSetup(folder, program);
          LabState next = state;
          for (int number : hosts) {
            LabState.Host started = setup.rejoin(next, number);
            next = next.with(started);
            folder.write(next);
            LabAgents.awaitAnswer(folder, started);
          }
          return next;
        });
  }

  /**
   * Gives these hosts other addresses on the underlay, as a DHCP server may; their agents notice by
   * themselves.
   */
  public LabView renumber(int... hosts) throws IOException {
    return update(
        state -> {
          LabState.Namespace wire = state.wire();
          if (wire == null) {
            throw notWhole();
          }
          LabState next = state;
          try (NetworkNamespace router = open(wire)) {
            for (int number : hosts) {
              LabState.Host host = next.host(number);
              InetAddress from = InetAddress.ofLiteral(host.address());
              InetAddress to = LabNetwork.nextAddress(from);
              try (NetworkNamespace namespace = open(host.namespace())) {
                LabNetwork.renumber(router, namespace, number, from, to);
              }
              next = next.with(host.withAddress(IpText.of(to)));
              folder.write(next);
            }
          }
          return next;
        });
  }

  private static boolean isRunning(LabState state, int host) {
    ProcessRef agent = state.host(host).agent();
    return switch (agent == null ? ProcessRef.Condition.GONE : agent.condition()) {
      case RUNNING -> true;
      case STOPPED ->
          throw new ApiException(
              ErrorKind.NOT_FOUND_OR_FALSE,
              "the agent of host "
                  + host
                  + " is frozen: 'weft lab cont "
                  + host
                  + "' lets it go on");
      case GONE -> false;
    };
  }

  /**
   * Listens between the hosts.
   *
   * @param sought bytes that should be nowhere in clear; none to look for nothing
   * @param millis for how long; less if the thread is interrupted
   */
  public WireView listen(byte[] sought, long millis) {
    LabState.Namespace wire = state().wire();
    if (wire == null) {
      throw notWhole();
    }
    WireCount count = new WireCount(sought);
    long beganNanos = System.nanoTime();
    try (NetworkNamespace namespace = open(wire);
        FrameTap _ = new FrameTap(namespace, count::add)) {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      // Whoever wanted to know has heard enough.
    }
    return count.view((System.nanoTime() - beganNanos) / 1e9);
  }

  private interface Change {
    LabState apply(LabState state) throws IOException;
  }

  private LabView update(Change change) throws IOException {
    state();
    try (FileChannel _ = folder.lock()) {
      LabState next = change.apply(state());
      folder.write(next);
      return LabView.of(next);
    }
  }

  private LabState state() {
    LabState state =
        folder
            .read()
            .orElseThrow(
                () ->
                    new ApiException(
                        ErrorKind.NOT_FOUND_OR_FALSE,
                        "lab "
                            + folder.name()
                            + " is not up: 'weft lab up"
                            + nameFlag()
                            + "' builds it"));
    if (!state.complete()) {
      throw notWhole();
    }
    return state;
  }

  private ApiException notWhole() {
    return new ApiException(
        ErrorKind.NOT_FOUND_OR_FALSE,
        "lab "
            + folder.name()
            + " is being built, or its building was cut short: 'weft lab down"
            + nameFlag()
            + "' removes what is there");
  }

  private String nameFlag() {
    return folder.name().equals("default") ? "" : " --name " + folder.name();
  }

  private static NetworkNamespace open(LabState.Namespace namespace) {
    if (namespace.holder().condition() == ProcessRef.Condition.GONE) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the namespace " + namespace.netns() + " has lost its holder: 'weft lab down', then up");
    }
    return NetworkNamespace.open(Path.of(namespace.netns()));
  }
}
