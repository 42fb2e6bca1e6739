package io.countersign.protocol.engine;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** Checks that only one package calls native code. */
class JnaBoundaryIT {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.countersign");

  @Test
  void onlyTheEngineAndSodiumKnowJnaAndConscrypt() {
    noClasses()
        .that()
        .doNotHaveFullyQualifiedName("io.countersign.protocol.internal.ed25519.Sodium")
        .and()
        .resideOutsideOfPackage("io.countersign.protocol.engine..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("com.sun.jna..", "org.conscrypt..")
        .check(CLASSES);
  }

  @Test
  void nothingOutsideSeesLibcryptosFunctions() {
    classes()
        .that()
        .haveSimpleNameStartingWith("Libcrypto")
        .should()
        .bePackagePrivate()
        .check(CLASSES);
  }
}
