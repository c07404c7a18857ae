package io.weft.lab.acceptance;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Generates valid Docker commands from a seed. */
final class DockerOperations {
  static final int CONTAINERS = 4;
  static final int FIRST_PORT = 8100;

  /** A bridge on both sides of the comparison, so only for the containers of host 1. */
  static final String LOCAL = "local";

  static final String INTERNAL = "inner";
  static final List<String> SHARED = List.of("alpha", "zulu", INTERNAL);

  /** The networks that take services from labels, by name. */
  static final List<String> WITH_SERVICES = List.of("alpha", INTERNAL);

  /** With a slot's number, the name of its service. */
  static final String SERVICE = "service";

  /** A file here that is named after a slot fails its health check. */
  static final String SICK = "/var/lib/sick";

  /** Where each host has the script of {@link StartReport}. */
  static final String START = "/var/lib/start";

  private static final String HEALTH_CHECK =
      " -v "
          + SICK
          + ":/sick --health-interval 2s --health-retries 1 --health-cmd 'test ! -e /sick/";

  /** Few, so that container names, aliases and host names collide. */
  static final List<String> NAMES = List.of("db", "web", "api", "my_app", "mq.v2", "cache");

  /** A slot for a container, which serves the slot's number on port 80. */
  static final class Container {
    final int slot;
    final Set<String> networks = new TreeSet<>();
    String name = "";
    boolean running;
    boolean checked;
    boolean sick;
    boolean restarts;

    Container(int slot) {
      this.slot = slot;
    }
  }

  sealed interface Operation {}

  /** A command for one container's host. */
  record Command(int slot, String script) implements Operation {}

  /** A restart of every engine, since the reference has all containers in one. */
  record Restart(EngineRestart how, boolean liveRestore) implements Operation {}

  private final Random random;
  private final List<Container> containers =
      IntStream.range(0, CONTAINERS).mapToObj(Container::new).toList();

  DockerOperations(long seed) {
    random = new Random(seed);
  }

  static int weftHost(int slot) {
    return 1 + slot % 2;
  }

  Operation next() {
    Container container =
        containers.stream().filter(c -> c.name.isEmpty()).findFirst().orElse(pick(containers));
    if (!container.name.isEmpty() && random.nextInt(6) == 0) {
      // A wrong guess under live restore is harmless: start and stop are idempotent.
      containers.forEach(c -> c.running = c.restarts);
      return new Restart(pick(List.of(EngineRestart.values())), random.nextBoolean());
    }
    if (!container.name.isEmpty() && container.checked && random.nextInt(3) == 0) {
      container.sick = !container.sick;
      return new Command(
          container.slot, (container.sick ? "touch " : "rm ") + SICK + "/" + container.slot);
    }
    return new Command(
        container.slot,
        "docker " + (container.name.isEmpty() ? run(container) : change(container)));
  }

  private String run(Container container) {
    container.name = freeName();
    container.running = true;
    container.restarts = random.nextInt(4) > 0;
    container.checked = random.nextBoolean();
    container.networks.clear();
    return "run -d --stop-signal KILL -v %s:/start:ro -l slot=%d --name %s --network %s%s%s%s%s%s%s busybox sh -c '. /start; echo %d >/tmp/index.html; exec httpd -f -h /tmp'"
        .formatted(
            START,
            container.slot,
            container.name,
            join(container),
            maybe(" --network-alias " + pick(NAMES)),
            maybe(" --hostname " + pick(NAMES)),
            maybe(" -p " + (FIRST_PORT + container.slot) + ":80"),
            container.restarts ? " --restart always" : "",
            mostly(" -l weft.service.ports=80 -l weft.service.name=" + SERVICE + container.slot),
            container.checked ? HEALTH_CHECK + container.slot + "'" : "",
            container.slot);
  }

  private String change(Container container) {
    String name = container.name;
    int choice = random.nextInt(10);
    if (choice == 0) {
      container.name = "";
      return "rm -f " + name;
    }
    if (choice == 1) {
      container.name = freeName();
      return "rename " + name + " " + container.name;
    }
    if (choice == 2) {
      container.running = true;
      return "restart " + name;
    }
    if (choice == 3 || (!container.running && choice < 8)) {
      container.running = !container.running;
      return (container.running ? "start " : "stop ") + name;
    }
    if (container.networks.size() > 1 + random.nextInt(2)) {
      String network = pick(List.copyOf(container.networks));
      container.networks.remove(network);
      return "network disconnect " + network + " " + name;
    }
    return "network connect"
        + maybe(" --alias " + pick(NAMES))
        + " "
        + join(container)
        + " "
        + name;
  }

  private String join(Container container) {
    List<String> others = new ArrayList<>(SHARED);
    if (weftHost(container.slot) == 1) {
      others.add(LOCAL);
    }
    others.removeAll(container.networks);
    String network = pick(others);
    container.networks.add(network);
    return network;
  }

  private String freeName() {
    return pick(
        NAMES.stream().filter(n -> containers.stream().noneMatch(c -> c.name.equals(n))).toList());
  }

  private String maybe(String flag) {
    return random.nextBoolean() ? flag : "";
  }

  private String mostly(String flag) {
    return random.nextInt(4) > 0 ? flag : "";
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
