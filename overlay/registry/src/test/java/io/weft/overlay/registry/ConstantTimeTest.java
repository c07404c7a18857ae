package io.weft.overlay.registry;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.security.MessageDigest;

/** Time cannot be measured in a test that has to hold anywhere; which comparison is used can. */
@AnalyzeClasses(
    packages = "io.weft.overlay.registry.hosts",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ConstantTimeTest {
  @ArchTest
  static final ArchRule SECRETS_ARE_COMPARED_BY_THE_PLATFORMS_CONSTANT_TIME_COMPARISON =
      classes()
          .that()
          .haveSimpleName("TokenRules")
          .should()
          .callMethod(MessageDigest.class, "isEqual", byte[].class, byte[].class)
          .because("how long a refusal takes must not tell how much of a guess was right");
}
