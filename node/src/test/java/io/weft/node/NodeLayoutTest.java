package io.weft.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.weft.node.agent.AgentApi;
import io.weft.node.http.Route;
import io.weft.node.http.Router;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
final class NodeLayoutTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .importUrl(AgentApi.class.getProtectionDomain().getCodeSource().getLocation());

  @Test
  void packagesFormNoCycle() {
    slices().matching("io.weft.node.(**)").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void theAgentDoesNotDependOnTheCli() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.weft.node.commands", "io.weft.node.startup")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.weft.node.cli..", "io.weft.node.commands")
        .check(CLASSES);
  }

  @Test
  void theHttpLayerKnowsNoResourceAndNoCore() {
    noClasses()
        .that()
        .resideInAPackage("io.weft.node.http")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.weft.node.resource..", "io.weft.overlay..")
        .check(CLASSES);
  }

  @Test
  void routesArePublicMethodsOfResourcePackages() {
    methods()
        .that()
        .areAnnotatedWith(Route.class)
        .and()
        .areNotDeclaredIn(Router.class)
        .should()
        .bePublic()
        .andShould()
        .beDeclaredInClassesThat()
        .resideInAPackage("io.weft.node.resource.*")
        .check(CLASSES);
  }
}
