package io.weft.lab;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Processes;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.process.CallerLocale;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.lifecycle.AgentProgram;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A cluster of real agents on this machine, with a network namespace per host. Each method reloads
 * the state and saves it under a lock, so commands may run concurrently.
 */
public final class Lab {
  /** The system property that holds the launcher's directory. */
  public static final String HOME_PROPERTY = "weft.home";

  private final LabDirectory folder;
  private final AgentProgram program;
  private final LabStore store;
  private final LabWire wire;
  private final LabHosts machines;

  /** A handle to the named lab, which need not be up. */
  public Lab(String name, AgentProgram program) {
    this(LabDirectory.of(name), program);
  }

  Lab(LabDirectory folder, AgentProgram program) {
    this.folder = folder;
    this.program = program;
    this.store = new LabStore(folder);
    this.wire = new LabWire(folder, store);
    this.machines = new LabHosts(folder, store, program);
  }

  /**
   * Builds the lab and waits until all agents see each other alive.
   *
   * @param keepFailed whether to keep a partly built lab after a failure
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

  /** Removes everything but the shared /run/netns mount; false if there was no lab. */
  public boolean down() throws IOException {
    for (LabDisk disk : folder.disks()) {
      disk.thaw(); // a process blocked on a frozen disk cannot exit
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

  /** A view of this lab where newly started agents run another build. */
  public Lab running(AgentProgram other) {
    return new Lab(folder, other);
  }

  /** A view of this lab where newly started agents advertise at most this feature level. */
  public Lab withMaxFeatureLevel(int level) {
    return running(program.withMaxFeatureLevel(level));
  }

  public LabView status() {
    return LabView.of(store.state());
  }

  public int hosts() {
    return store.state().hosts().size();
  }

  /** The tail of an agent's log; empty if it never ran. */
  public List<String> lastLines(int host, int count) {
    return LabAgents.lastLines(folder.log(host), count);
  }

  public Path socket(int host) {
    return Path.of(store.state().host(host).socket());
  }

  /** Execs a command on a host, replacing this process. Returns only by throwing. */
  public void become(int host, List<String> command) throws IOException {
    LabState.Host target = store.state().host(host);
    Map<String, String> environment = new TreeMap<>(System.getenv());
    CallerLocale.restore(environment);
    environment.put(LabProcesses.VARIABLE, folder.path().toString());
    environment.put("WEFT_SOCKET", target.socket());
    List<String> program = withLauncherOnPath(command);
    try (NetworkNamespace namespace = target.namespace().open()) {
      namespace.run(() -> Processes.exec(program, environment));
    } catch (LibcException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Makes "lab exec 1 -- weft members" run this build, whatever the PATH. */
  private static List<String> withLauncherOnPath(List<String> command) {
    String home = System.getProperty(HOME_PROPERTY);
    if (home == null || !command.getFirst().equals("weft")) {
      return command;
    }
    List<String> found = new ArrayList<>(command);
    found.set(0, Path.of(home, "weft").toString());
    return found;
  }

  /** Creates a namespace that lasts until {@link #down}, and returns its path. */
  public Path newEndpointNamespace() throws IOException {
    store.state();
    try (NetworkNamespace namespace = NetworkNamespace.createPrivate()) {
      ProcessRef holder = LabProcesses.startHolder(folder, namespace);
      return Path.of("/proc", Integer.toString(holder.pid()), "ns", "net");
    }
  }

  /** Replaces the current partition. */
  public LabView partition(Partition partition) throws IOException {
    return wire.partition(partition);
  }

  /** Ends partition and loss. */
  public LabView heal() throws IOException {
    return wire.heal();
  }

  /** Drops a percentage of a host's packets in both directions; 0 disables it. */
  public LabView loss(int host, double percent) throws IOException {
    return wire.loss(host, percent);
  }

  /** Sends SIGKILL to these hosts' agents. Idempotent, like stop, cont and start. */
  public LabView kill(int... hosts) throws IOException {
    return machines.kill(hosts);
  }

  /** Stops these hosts' agents gracefully. */
  public LabView terminate(int... hosts) throws IOException {
    return machines.terminate(hosts);
  }

  /** Kills these hosts' agents and encryptors, and discards their unsynced writes. */
  public LabView cutPower(int... hosts) throws IOException {
    return machines.cutPower(hosts);
  }

  /** Blocks writes to these hosts' disks, and returns when they resume. */
  public LabView stall(int millis, int... hosts) throws IOException {
    return machines.stall(millis, hosts);
  }

  /** Freezes the agents of these hosts. */
  public LabView stop(int... hosts) throws IOException {
    return machines.stop(hosts);
  }

  /** Resumes frozen agents. */
  public LabView cont(int... hosts) throws IOException {
    return machines.cont(hosts);
  }

  /** Starts these hosts' agents concurrently, and waits until each responds. */
  public LabView start(int... hosts) throws IOException {
    return machines.start(hosts);
  }

  /** Whether libfaketime is installed, which per-host clocks need. */
  public static boolean canHaveClocks() {
    return LabClock.library().isPresent();
  }

  /** Offsets these hosts' wall clocks, within two seconds; positive is ahead. */
  public LabView clock(long millis, int... hosts) throws IOException {
    return machines.clock(millis, hosts);
  }

  /** Makes each host in turn leave, if it has not yet, and join with an empty disk. */
  public LabView rejoin(int... hosts) throws IOException {
    return machines.rejoin(hosts);
  }

  /** Changes these hosts' underlay addresses, as DHCP may, without notifying the agents. */
  public LabView renumber(int... hosts) throws IOException {
    return wire.renumber(hosts);
  }

  /** Gives the NATs of these hosts new public addresses, which ends all their mappings. */
  public LabView rebind(int... hosts) throws IOException {
    return wire.rebind(hosts);
  }

  /** Captures underlay traffic, and searches it for {@code sought} unless that is empty. */
  public WireView listen(byte[] sought, long millis) {
    return wire.listen(sought, millis);
  }
}
