package io.weft.chaos;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.theClass;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.weft.lab.FrameTap;
import io.weft.lab.Lab;
import io.weft.lab.NatOptions;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ffi.NativeHeap;
import io.weft.linux.nftables.Nftables;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.OldGeneration;
import io.weft.node.cli.WeftMain;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.query.QuerySource;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.raft.LogClock;
import io.weft.raft.RaftRuntime;
import io.weft.raft.store.Disk;
import io.weft.raft.store.testing.MemoryDisk;
import io.weft.security.PublicApi;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.Manager;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of modules in ARCHITECTURE.md, as far as it can be seen from the last module. */
@Tag("ci")
class ModuleRulesTest {
  private static JavaClasses classes = new ClassFileImporter().importClasses();

  @BeforeAll
  static void readClasses() {
    classes =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.weft");
  }

  @Test
  void every_module_below_is_seen() {
    for (String module :
        "security gossip linux vxlan hostnet overlay node runtimes lab simulator".split(" ", -1)) {
      assertThat(classes.stream().anyMatch(in(module))).as("classes of module " + module).isTrue();
    }
  }

  @Test
  void the_public_api_exposes_no_internal_type() {
    var members =
        classes.stream()
            .filter(ModuleRulesTest::isApi)
            .flatMap(type -> type.getMembers().stream())
            .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
            .toList();
    assertThat(members).isNotEmpty();
    assertThat(
            members.stream()
                .filter(member ->
                    member.getAllInvolvedRawTypes().stream()
                        .anyMatch(type -> type.getName().startsWith("io.weft.") && !isApi(type))))
        .isEmpty();
  }

  private static boolean isApi(JavaClass type) {
    return type.getModifiers().contains(JavaModifier.PUBLIC)
        && type.getEnclosingClass()
            .map(ModuleRulesTest::isApi)
            .orElseGet(() ->
                type.isAnnotatedWith(PublicApi.class)
                    || type.getPackage().isAnnotatedWith(PublicApi.class));
  }

  @Test
  void packages_form_no_cycle() {
    slices().matching("io.weft.(**)").should().beFreeOfCycles().check(classes);
  }

  @Test
  void only_the_registry_touches_its_tables() {
    noClasses()
        .that(DescribedPredicate.not(in("overlay.registry")))
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(RegistryData.class)
        .because("only committed commands may change replicated state")
        .check(classes);
  }

  @Test
  void the_agent_reads_the_core_through_views() {
    noClasses()
        .that(in("node").or(in("runtimes")))
        .and()
        .haveNameNotMatching(".*\\.(ControlLoop|AgentAssembly|AgentStart|AgentWarmUp)(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(HostCore.class, QuerySource.class, EndpointController.class)
        .because("only the classes that create or step the core may change it")
        .check(classes);
  }

  /** ARCHITECTURE.md explains each writer that bypasses the worker. */
  @Test
  void only_the_listed_classes_write_to_the_kernel() {
    Deque<JavaCodeUnit> pending = new ArrayDeque<>();
    Map.<Class<?>, String>of(
            Kernel.class, "apply",
            Nftables.class, "commit",
            Conntrack.class, "purge|delete|copy.*",
            DataPlane.class, "apply",
            Manager.class, "apply")
        .forEach((api, writes) ->
            classes.stream()
                .filter(type -> type.isAssignableTo(api))
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.getName().matches(writes))
                .forEach(pending::add));
    // Follows the callers up through the data plane's modules, to the first class of the agent.
    Set<JavaCodeUnit> seen = new HashSet<>(pending);
    Set<String> writers = new TreeSet<>();
    while (!pending.isEmpty()) {
      JavaCodeUnit code = pending.remove();
      if (in("node").or(in("runtimes")).test(code.getOwner())) {
        writers.add(code.getOwner().getName().replaceAll(".*\\.|\\$.*", ""));
      } else {
        code.getAccessesToSelf().stream()
            .map(JavaAccess::getOrigin)
            .filter(seen::add)
            .forEach(pending::add);
      }
    }
    assertThat(writers)
        .containsExactlyInAnyOrder(
            // On the worker
            "ContainerProxy",
            "DataPlaneWorker",
            "DomainAccess",
            "HostManagers",
            "LeftEndpoints",
            "Ipv6Proxy",
            "PolicyManager",
            "ProxyRedirect",
            "TrafficSampler",
            "VethWirer",
            // While no worker runs
            "AgentAssembly",
            "AgentStart",
            "EngineCleanup",
            "HostDown",
            // With a resolver's sockets
            "EngineGuard",
            "Interception",
            "QueryRedirect",
            // Before a container's process starts
            "BindingGuard",
            "InterfaceGuard",
            "RouterController",
            // In scratch namespaces
            "AgentTraining",
            "Devices",
            "WarmUp");
  }

  @Test
  void security_is_a_leaf() {
    onlySees("security", "it must know nothing of peers' liveness or the kernel", "security");
  }

  @Test
  void the_data_plane_is_layered() {
    onlySees("linux", "it is a general library", "linux");
    onlySees("hostnet", "it only applies desired state", "hostnet", "vxlan", "linux", "collect");
    onlySees(
        "vxlan",
        "the data plane must not know who is a member, nor of Raft",
        "vxlan",
        "linux",
        "collect");
  }

  @Test
  void gossip_depends_only_on_security() {
    onlySees("gossip", "membership must not know of Raft or VXLAN", "gossip", "security");
  }

  @Test
  void overlay_depends_only_on_lower_modules() {
    onlySees(
        "overlay",
        "data goes one way",
        "overlay",
        "gossip",
        "security",
        "vxlan",
        "linux.ip",
        "raft",
        "collect");
  }

  @Test
  void the_raft_engine_is_a_leaf() {
    onlySees("raft", "it is Atomix, patched, and nothing of ours", "raft");
  }

  @Test
  void overlay_sees_only_the_desired_state_of_the_data_plane() {
    noClasses()
        .that(in("overlay"))
        .should()
        .dependOnClassesThat(
            in("vxlan")
                .and(
                    DescribedPredicate.not(
                        JavaClass.Predicates.resideInAnyPackage("io.weft.vxlan.desired.."))))
        .because("the planner is pure: it says what should be, never how it comes about")
        .check(classes);
  }

  @Test
  void only_the_engines_adapter_sees_the_engine() {
    noClasses()
        .that(
            JavaClass.Predicates.resideOutsideOfPackages(
                "io.weft.overlay.registry.atomix..", "io.weft.raft..", "io.weft.simulator.fleet.."))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.atomix..", "io.weft.raft..")
        .because("the log's engine can be replaced only while nothing else knows it")
        .check(classes);
  }

  @Test
  void simulator_sees_only_the_clock_and_disk_interfaces_of_raft() {
    noClasses()
        .that(in("simulator"))
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAnyPackage("io.atomix..", "io.weft.raft..")
                .and(
                    DescribedPredicate.not(
                        JavaClass.Predicates.belongToAnyOf(
                            RaftRuntime.class, LogClock.class, Disk.class, MemoryDisk.class))))
        .because("it gives the engine clock, thread and disk, and knows nothing else of it")
        .check(classes);
  }

  @Test
  void simulator_depends_on_the_cores() {
    onlySees(
        "simulator",
        "the simulator runs what the agent runs, and is run by nobody below",
        "simulator",
        "overlay",
        "gossip",
        "security",
        "linux",
        "vxlan",
        "hostnet",
        "raft",
        "identity.core",
        "identity.proto",
        "node",
        "collect");
  }

  @Test
  void the_simulator_module_does_not_depend_on_node() {
    noClasses()
        .should()
        .dependOnClassesThat(in("node").or(in("chaos.sim.cli")))
        .because("it is a library; its commands are in this module")
        .check(new ClassFileImporter().importPath(Path.of("..", "simulator", "target", "classes")));
  }

  @Test
  void chaos_sees_only_histories_and_checkers() {
    onlySees(
        "chaos",
        "it sees only the image and the public interface",
        "chaos",
        "simulator",
        "node.cli",
        "node.table",
        "node.api",
        "lab",
        "linux.netns",
        "linux.process",
        "linux.ffi",
        "linux.netlink");
    noClasses()
        .that(in("chaos").and(DescribedPredicate.not(in("chaos.underlay"))))
        .should()
        .dependOnClassesThat(in("linux.ffi").or(in("linux.netlink")))
        .because("only the shim between a host and its wire speaks to the kernel itself")
        .check(classes);
    noClasses()
        .that(
            in("chaos")
                .and(DescribedPredicate.not(in("chaos.containers").or(in("chaos.scenario")))))
        .should()
        .dependOnClassesThat(in("lab"))
        .because("only the containers' wires have to be tapped here; a lab does it by a command")
        .check(classes);
    noClasses()
        .that(
            in("chaos")
                .and(
                    DescribedPredicate.not(
                        in("chaos.containers").or(in("chaos.traffic")).or(in("chaos.underlay")))))
        .should()
        .dependOnClassesThat(in("linux").and(DescribedPredicate.not(in("linux.process"))))
        .because("only taps, probes and endpoints' sockets are made in other namespaces")
        .check(classes);
    noClasses()
        .that(in("chaos"))
        .should()
        .dependOnClassesThat(
            in("lab")
                .and(
                    DescribedPredicate.not(
                        JavaClass.Predicates.belongToAnyOf(
                            FrameTap.class, FrameTap.Frame.class, Lab.class, NatOptions.class))))
        .because("these are tools, and no part of an agent")
        .check(classes);
    noClasses()
        .that(in("chaos").and(DescribedPredicate.not(in("chaos.scenario"))))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.weft.simulator.world..",
            "io.weft.simulator.network..",
            "io.weft.simulator.gossip..",
            "io.weft.simulator.fleet..")
        .because("one set of invariants checks both worlds, and only a scenario runs in both")
        .check(classes);
  }

  @Test
  void chaos_sees_only_the_api_client() {
    noClasses()
        .that(in("chaos"))
        .should()
        .dependOnClassesThat(
            JavaClass.Predicates.resideInAPackage("io.weft.node.api")
                .and(
                    DescribedPredicate.not(
                        JavaClass.Predicates.belongToAnyOf(
                            ApiClient.class, ApiException.class, ErrorKind.class))))
        .because("what the agents make of a question is theirs")
        .check(classes);
  }

  /** No other quick test would fail if these calls were removed. */
  @Test
  void long_running_processes_release_memory() {
    classes()
        .that()
        .haveNameMatching(".*\\.(AgentMain|EncryptorMain)")
        .should()
        .callMethod(NativeHeap.class, "keepLittle")
        .check(classes);
    theClass(WeftMain.class).should().callMethod(OldGeneration.class, "tend").check(classes);
  }

  @Test
  void node_depends_on_neither_simulator_nor_chaos() {
    Path node = Path.of("..", "node", "target", "classes");
    assertThat(node).as("module node is built before this one").isDirectory();
    JavaClasses nodeClasses = new ClassFileImporter().importPath(node);
    assertThat(nodeClasses).isNotEmpty();
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.weft.simulator..", "io.weft.chaos..")
        .because("the command line finds sim and chaos through ServiceLoader")
        .check(nodeClasses);
  }

  @Test
  void the_api_types_and_the_cli_see_no_agent() {
    onlySees("collect", "it is a general library", "collect");
    onlySees("node.api", "clients use it", "node.api", "security", "linux.ip", "vxlan.desired");
    noClasses()
        .that(in("node.cli").or(in("node.input")).or(in("node.table")))
        .should()
        .dependOnClassesThat(in("overlay.registry.atomix").or(in("overlay.registry.machine")))
        .because("the CLI needs only the registry's values and limits")
        .check(classes);
  }

  private static void onlySees(String module, String because, String... allowed) {
    DescribedPredicate<JavaClass> foreign = JavaClass.Predicates.resideInAPackage("io.weft..");
    for (String name : allowed) {
      foreign = foreign.and(DescribedPredicate.not(in(name)));
    }
    noClasses()
        .that(in(module))
        .should()
        .dependOnClassesThat(foreign)
        .because(because)
        .check(classes);
  }

  /** The simulator's commands, in chaos.sim, follow the simulator's rules. */
  private static DescribedPredicate<JavaClass> in(String module) {
    DescribedPredicate<JavaClass> inside =
        JavaClass.Predicates.resideInAPackage("io.weft." + module + "..");
    return switch (module) {
      case "simulator" -> inside.or(in("chaos.sim"));
      case "chaos" -> inside.and(DescribedPredicate.not(in("chaos.sim")));
      default -> inside;
    };
  }
}
