package io.weft.simulator;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.registry.atomix.EngineConfig;
import io.weft.security.identity.NodeId;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;

@AnalyzeClasses(
    packages = "io.weft.simulator",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("ci")
class SimulatorRulesTest {
  /** These inspect the application's own threads, pools and tasks. */
  private static final String POOL_ADAPTERS = ".*\\.application\\.(RealWork|VirtualPools)";

  /** The simulated disk implements these. */
  private static final String FILE_CHANNELS =
      ".*\\.(FileChannel(\\$MapMode)?|FileLock|(Read|Writ|Seek)ableByteChannel|ClosedChannelException)";

  /** These give applications the JDK's executor and clock types, in virtual time. */
  private static final String JDK_ADAPTERS =
      ".*\\.(application\\.Virtual\\w+|junit\\.Host)(\\$.*)?";

  /** These run the hosts' virtual threads, one at a time, on the simulation's thread. */
  private static final String THREAD_SCHEDULER =
      ".*\\.application\\.Virtual(Thread\\w+|HostThread|Locks)(\\$.*)?";

  @ArchTest
  static final ArchRule the_fleet_has_no_class_cycle =
      slices()
          .assignedFrom(
              new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                  return type.getPackageName().contains(".fleet")
                      ? SliceIdentifier.of(type.getName().replaceFirst("[$].*", ""))
                      : SliceIdentifier.ignore();
                }

                @Override
                public String getDescription() {
                  return "the top-level classes of the fleet";
                }
              })
          .should()
          .beFreeOfCycles();

  @ArchTest
  static final ArchRule applies_settings_as_the_agent_does =
      noClasses()
          .should()
          .callConstructorWhere(target(owner(type(HostOptions.class).or(type(EngineConfig.class)))))
          .orShould()
          .callMethod(EngineConfig.class, "defaults", Path.class, NodeId.class)
          .because("a setting that the agent misapplies must fail here too");

  @ArchTest
  static final ArchRule sees_no_real_network =
      noClasses()
          .should()
          .dependOnClassesThat(
              JavaClass.Predicates.resideInAnyPackage(
                      "io.netty..", "java.nio.channels..", "io.weft.gossip.transport.netty..")
                  .and(not(nameMatching(FILE_CHANNELS))))
          .because("all that hosts exchange must go through virtual time");

  @ArchTest
  static final ArchRule sees_no_threads =
      noClasses()
          .that()
          .haveNameNotMatching(JDK_ADAPTERS)
          .and()
          .doNotHaveSimpleName("ThreadGuard")
          .and()
          .haveNameNotMatching(POOL_ADAPTERS)
          .and()
          .doNotHaveSimpleName("HangWatchdog")
          .should()
          .dependOnClassesThat(
              resideInAPackage("java.util.concurrent..")
                  .and(not(assignableTo(CompletableFuture.class)))
                  .and(not(assignableTo(CompletionException.class))))
          .orShould()
          .dependOnClassesThat()
          .areAssignableTo(Thread.class)
          .because(
              "two threads would take another way on every run; the consensus port's futures are"
                  + " completed on the world's thread");

  @ArchTest
  static final ArchRule sees_no_real_clock =
      noClasses()
          .that()
          .doNotHaveSimpleName("Stopwatch")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethodWhere(
              target(owner(type(Clock.class))).and(target(nameMatching("(system|tick).*"))))
          .because("time is virtual: the same seed must give the same times");

  @ArchTest
  static final ArchRule only_adapters_see_a_clock =
      noClasses()
          .that()
          .haveNameNotMatching(JDK_ADAPTERS)
          .should()
          .dependOnClassesThat()
          .areAssignableTo(Clock.class);

  @ArchTest
  static final ArchRule not_even_adapters_start_threads =
      noClasses()
          .that()
          .haveNameNotMatching(POOL_ADAPTERS)
          .and()
          .doNotHaveSimpleName("HangWatchdog") // its thread only observes a run
          .and()
          .haveNameNotMatching(THREAD_SCHEDULER)
          .should()
          .dependOnClassesThat()
          .haveNameMatching("java\\.util\\.concurrent\\..*(Pool|ForkJoin|Thread).*")
          .orShould()
          .callMethodWhere(
              target(owner(type(Executors.class))).and(not(target(nameMatching("callable")))))
          .orShould()
          .callCodeUnitWhere(
              target(owner(type(Thread.class)))
                  .and(not(target(nameMatching("currentThread|getName|equals")))));

  @ArchTest
  static final ArchRule pool_adapters_give_no_work_to_threads =
      noClasses()
          .that()
          .haveNameMatching(POOL_ADAPTERS)
          .should()
          .callCodeUnitWhere(
              target(owner(nameMatching("java\\..*(Pool|ForkJoin|Thread|Executor).*")))
                  .and(not(target(nameMatching("(get|is)[A-Z].*|callable|quietlyInvoke")))));

  @ArchTest
  static final ArchRule draws_only_from_named_streams =
      noClasses()
          .that()
          .doNotHaveSimpleName("Identities") // the JDK makes keys from a SecureRandom only
          .should()
          .dependOnClassesThat()
          .areAssignableTo(Random.class)
          .orShould()
          .callMethod(Math.class, "random")
          .because("a number that no seed decides cannot be drawn again");

  @ArchTest
  static final ArchRule walks_through_nothing_in_hash_order =
      noClasses()
          .should()
          .callConstructor(HashMap.class)
          .orShould()
          .callConstructor(HashSet.class)
          .because("hash order differs between runs and machines");

  @ArchTest
  static final ArchRule packages_form_no_cycle =
      slices()
          .matching("io.weft.simulator.(*)..")
          .should()
          .beFreeOfCycles()
          .because("the checkers must be usable without the world, and the world without gossip");
}
