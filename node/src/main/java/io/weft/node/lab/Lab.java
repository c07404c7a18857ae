package io.weft.node.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.Processes;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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
  private final LabStore store;
  private final LabWire wire;
  private final LabHosts machines;

  /** The lab of that name, whether it is up or not. */
  public Lab(String name, AgentProgram program) {
    this(LabFolder.of(name), program);
  }

  Lab(LabFolder folder, AgentProgram program) {
    this.folder = folder;
    this.program = program;
    this.store = new LabStore(folder);
    this.wire = new LabWire(folder, store);
    this.machines = new LabHosts(folder, store, program);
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
              + " is already up or was not fully removed: remove it with 'weft lab down"
              + store.nameFlag()
              + "'");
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

  /** The same lab, where newly started agents advertise at most this feature level. */
  public Lab withMaxFeatureLevel(int level) {
    return running(program.withMaxFeatureLevel(level));
  }

  /** The lab as it is now. */
  public LabView status() {
    return LabView.of(store.state());
  }

  /** How many hosts it has. */
  public int hosts() {
    return store.state().hosts().size();
  }

  /** The last lines of what a host's agent wrote; none when it never ran. */
  public List<String> lastLines(int host, int count) {
    return LabAgents.lastLines(folder.log(host), count);
  }

  /** The socket of a host's agent. */
  public Path socket(int host) {
    return Path.of(store.state().host(host).socket());
  }

  /**
   * Becomes a command on a host: this process goes on as that program, so that the terminal, the
   * signals and the exit code are its own.
   *
   * @throws IOException when there is no such program, or it cannot be run; else never returns
   */
  public void become(int host, List<String> command) throws IOException {
    LabState.Host target = store.state().host(host);
    Map<String, String> environment = new TreeMap<>(System.getenv());
    environment.put(LabProcesses.VARIABLE, folder.path().toString());
    environment.put("WEFT_SOCKET", target.socket());
    List<String> program = withWeftFound(command);
    try (NetworkNamespace namespace = target.namespace().open()) {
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
    store.state();
    try (NetworkNamespace namespace = NetworkNamespace.createPrivate()) {
      ProcessRef holder = LabProcesses.startHolder(folder, namespace);
      return Path.of("/proc", Integer.toString(holder.pid()), "ns", "net");
    }
  }

  /** Puts this partition in the place of any former one. */
  public LabView partition(Partition partition) throws IOException {
    return wire.partition(partition);
  }

  /** Ends partition and loss. */
  public LabView heal() throws IOException {
    return wire.heal();
  }

  /** Loses a share of what a host sends and of what it is sent; 0 ends that. */
  public LabView loss(int host, double percent) throws IOException {
    return wire.loss(host, percent);
  }

  /**
   * Ends the agents of these hosts at once, as a power failure of the processes would. As with
   * {@link #stop}, {@link #cont} and {@link #start}: what is so already is done, what cannot be is
   * refused.
   */
  public LabView kill(int... hosts) throws IOException {
    return machines.kill(hosts);
  }

  /** Has the agents of these hosts end in order, as a service manager does. */
  public LabView terminate(int... hosts) throws IOException {
    return machines.terminate(hosts);
  }

  /**
   * Ends agents and encryptors of these hosts at once, and has their disks lose all that was not
   * synced.
   */
  public LabView cutPower(int... hosts) throws IOException {
    return machines.cutPower(hosts);
  }

  /** Has all writes to the disks of these hosts wait for so long, and returns when they go on. */
  public LabView stall(int millis, int... hosts) throws IOException {
    return machines.stall(millis, hosts);
  }

  /** Freezes the agents of these hosts. */
  public LabView stop(int... hosts) throws IOException {
    return machines.stop(hosts);
  }

  /** Lets frozen agents go on. */
  public LabView cont(int... hosts) throws IOException {
    return machines.cont(hosts);
  }

  /** Starts the agents of these hosts again, all at once, and waits until each answers. */
  public LabView start(int... hosts) throws IOException {
    return machines.start(hosts);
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
    return machines.clock(millis, hosts);
  }

  /**
   * Has these hosts leave the cluster for good, one after the other, and each join it again as a
   * new one, with an empty disk. A host that has left and not joined yet only joins.
   */
  public LabView rejoin(int... hosts) throws IOException {
    return machines.rejoin(hosts);
  }

  /**
   * Gives these hosts other addresses on the underlay, as a DHCP server may; their agents notice by
   * themselves.
   */
  public LabView renumber(int... hosts) throws IOException {
    return wire.renumber(hosts);
  }

  /** Gives the NATs of these hosts new public addresses, which ends all their mappings. */
  public LabView rebind(int... hosts) throws IOException {
    return wire.rebind(hosts);
  }

  /**
   * Listens between the hosts.
   *
   * @param sought bytes that should be nowhere in clear; none to look for nothing
   * @param millis for how long; less if the thread is interrupted
   */
  public WireView listen(byte[] sought, long millis) {
    return wire.listen(sought, millis);
  }
}
