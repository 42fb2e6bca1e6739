package io.countersign.deploy;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.math.BigInteger;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.bouncycastle.math.ec.ECPoint;
import org.junit.jupiter.api.Test;

/**
 * Checks the dependency rules of {@code docs/develop/architecture.md} on the compiled classes of
 * all modules.
 */
class ArchitectureIT {
  private static final String PROTOCOL = "io.countersign.protocol..";
  private static final String DEVICE = "io.countersign.device..";
  private static final String AGENT = "io.countersign.agent..";
  private static final String COORDINATOR = "io.countersign.coordinator..";
  private static final String DEPLOY = "io.countersign.deploy..";
  private static final String ADMIN = "io.countersign.admin..";
  private static final String ACME = "io.countersign.acme..";
  private static final String PUBLISHER = "io.countersign.publisher..";
  private static final String CLIENT = "io.countersign.client..";
  private static final String SERVICE = "io.countersign.service..";
  private static final String JUDGE = "io.countersign.deploy.judge..";
  private static final String WIRE = "io.countersign.protocol.wire..";
  private static final String ENGINE = "io.countersign.protocol.engine..";
  private static final String MATHEMATICS = "io.countersign.protocol.thresholdrsa..";

  static final List<String> MODULES =
      List.of(
          "protocol",
          "signing-device",
          "authorizing-agent",
          "deploy/web",
          "deploy/assessment",
          "coordinator",
          "deploy/client",
          "deploy/sheets",
          "deploy/node",
          "deploy/service",
          "deploy/admin",
          "deploy/acme",
          "deploy/cli",
          "deploy/lab",
          "deploy");

  static final JavaClasses CLASSES =
      new ClassFileImporter().importPaths(MODULES.stream().map(ArchitectureIT::classesOf).toList());

  private static Path classesOf(String module) {
    return Path.of("..").resolve(module).resolve("target").resolve("classes");
  }

  @Test
  void seesTheClassesOfAllModules() {
    for (String module : MODULES) {
      assertThat(Files.isDirectory(classesOf(module)))
          .as(classesOf(module) + ": build the modules first, mvn -pl deploy -am test")
          .isTrue();
    }
    for (String root : List.of("protocol", "device", "agent", "coordinator", "deploy")) {
      String name = "io.countersign." + root;
      assertThat(CLASSES.stream().anyMatch(c -> c.getPackageName().startsWith(name)))
          .as("classes of " + name)
          .isTrue();
    }
  }

  @Test
  void theThreeInTheMiddleNeverImportOneAnother() {
    check(
        noClasses()
            .that()
            .resideInAPackage(DEVICE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(AGENT, COORDINATOR));
    check(
        noClasses()
            .that()
            .resideInAPackage(AGENT)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(DEVICE, COORDINATOR));
    check(
        noClasses()
            .that()
            .resideInAPackage(COORDINATOR)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(DEVICE, AGENT));
  }

  @Test
  void nobodyBelowImportsDeployAndProtocolImportsNobody() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(PROTOCOL, DEVICE, AGENT, COORDINATOR)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(DEPLOY));
    check(
        noClasses()
            .that()
            .resideInAPackage(PROTOCOL)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(DEVICE, AGENT, COORDINATOR, DEPLOY));
  }

  /** Lower this cap when a change allows it. What several modules need belongs in a library. */
  @Test
  void fewFilesOfOtherModulesUseTheCoordinatorsInternals() {
    List<String> users =
        CLASSES.that(DescribedPredicate.not(inModule("coordinator"))).stream()
            .filter(type ->
                type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getPackageName())
                    .anyMatch(
                        name -> name.matches("io\\.countersign\\.coordinator.*\\.internal.*")))
            .map(type -> type.getName().replaceFirst("\\$.*", ""))
            .distinct()
            .toList();

    assertThat(users).hasSizeBetween(1, 80);
  }

  @Test
  void onlyTheWebLayerNamesJetty() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.countersign.web.internal")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.eclipse.jetty.."));
  }

  @Test
  void onlyTheReplicationNamesRatis() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.countersign.coordinator.internal.replication")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis.."));
  }

  /** Java looks a file store up in the mount table, which a chroot may lack. */
  @Test
  void nothingNeedsAMountTable() {
    check(
        noClasses()
            .should()
            .dependOnClassesThat()
            .areAssignableTo(FileStore.class)
            .orShould()
            .callMethod(Files.class, "getFileStore", Path.class));
  }

  /** The units of systemd forbid that system call, and no test in a JVM would notice. */
  @Test
  void noNodeCreatesASymbolicLink() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                "io.countersign.admin..",
                "io.countersign.deploy.local..",
                "io.countersign.deploy.doctor..")
            .should()
            .callMethodWhere(target(name("createSymbolicLink"))));
  }

  /** The steps and table look-ups of that method follow the scalar's digits. */
  @Test
  void noEngineMultipliesAPointInTheDefaultWay() {
    check(
        noClasses()
            .that()
            .resideInAPackage(PROTOCOL)
            .should()
            .callMethod(ECPoint.class, "multiply", BigInteger.class));
  }

  @Test
  void theMathematicsKnowsNothingButJava() {
    check(
        classes()
            .that()
            .resideInAPackage(MATHEMATICS)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                MATHEMATICS,
                "io.countersign.protocol.internal.ed25519",
                "java.io..",
                "java.lang..",
                "java.math..",
                "java.nio..",
                "java.security..",
                "java.util..",
                "javax.crypto..",
                "org.jspecify.annotations.."));
  }

  /** The judge of a drill must not share bugs with the code under test. */
  @Test
  void theJudgeOfADrillKnowsNothingButJava() {
    check(
        classes()
            .that()
            .resideInAPackage(JUDGE)
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(JUDGE, "java..", "org.jspecify.annotations.."));
  }

  @Test
  void nativeCodeIsReachedThroughTheEngineAndSodiumOnly() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage(ENGINE)
            .and()
            .haveNameNotMatching(".*\\.ed25519\\.Sodium(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.sun.jna..", "org.conscrypt.."));
  }

  /** Akka itself hands a persistence plugin its configuration, so the embedded journal sees it. */
  @Test
  void configurationIsSeenByDeployOnly() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(
                DEPLOY,
                ADMIN,
                ACME,
                PUBLISHER,
                CLIENT,
                SERVICE,
                "io.countersign.coordinator.journal..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.typesafe.config.."));
  }

  @Test
  void theClusterIsSeenByDeployOnly() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage(DEPLOY)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("akka.cluster..", "akka.remote.."));
  }

  @Test
  void partiesAddressEachOtherByNameOnTheWire() {
    check(
        noClasses()
            .that()
            .resideInAPackage(WIRE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("akka.actor..", "akka.cluster.."));
    check(
        noClasses()
            .that()
            .resideInAnyPackage(
                "io.countersign.protocol.evidence..", "io.countersign.protocol.log..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("akka.."));
  }

  @Test
  void nothingIsSerializedTheWayOfJava() {
    check(
        noClasses()
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ObjectInputStream.class, ObjectOutputStream.class));
  }

  /** A package and its own {@code internal} packages count as one: each may use the other. */
  @Test
  void packagesFormNoCycle() {
    // The protocol module has no root package, so its shared internal packages stand alone.
    // So do the lab's commands, whose module comes after that of the command line.
    check(
        cycleFree(name ->
            name.endsWith(".cli.internal.lab")
                ? name
                : name.replaceFirst("(?<!protocol)\\.internal(\\..*)?$", "")));
  }

  @Test
  void internalPackagesFormNoCycle() {
    check(cycleFree(name -> name.contains(".internal") ? name : ""));
  }

  /** Takes each package as it is, apart from its {@code internal} ones. */
  @Test
  void thePackagesOfProtocolUseOnlyThoseBelowThem() {
    List<String> bottomUp =
        words(
            """
            internal.io internal.net internal.text internal.sql time time.internal log
            internal.ed25519 thresholdrsa engine.internal engine.internal.token engine
            internal.x509 internal.ssh internal.inventory internal.sealed internal.software
            evidence.internal.form evidence.internal.key evidence.internal.request evidence.internal
            evidence.internal.manufacturer evidence.internal.delegation evidence.internal.oidc
            evidence.internal.limits evidence.internal.change evidence.internal.access
            evidence.internal.custody evidence.internal.quorum evidence
            internal.record internal.member internal.licence internal.link
            internal.unlock internal.unwrap internal.backup internal.rehearsal internal.subject
            internal.chain
            wire guard reshare.internal internal.policy internal.pause
            internal.node offline ceremony.internal ceremony
            """);
    // Types such as Ring call these packages, and are their arguments.
    List<String> inCircleWithParent =
        words(
            """
            evidence.internal evidence.internal.access evidence.internal.change
            evidence.internal.custody evidence.internal.delegation evidence.internal.form
            evidence.internal.key evidence.internal.limits evidence.internal.manufacturer
            evidence.internal.oidc evidence.internal.quorum evidence.internal.request
            """);

    String root = "io.countersign.protocol.";
    Set<String> upward = new TreeSet<>();
    for (JavaClass type : CLASSES.that(JavaClass.Predicates.resideInAPackage(PROTOCOL))) {
      String from = type.getPackageName().substring(root.length());
      assertThat(bottomUp).as("the order of packages").contains(from);
      type.getDirectDependenciesFromSelf().stream()
          .map(dependency -> dependency.getTargetClass().getPackageName())
          .filter(name -> name.startsWith(root))
          .map(name -> name.substring(root.length()))
          .filter(to -> bottomUp.indexOf(to) > bottomUp.indexOf(from))
          .forEach(to -> upward.add(from + " -> " + to));
    }
    assertThat(upward)
        .containsExactlyInAnyOrderElementsOf(
            inCircleWithParent.stream()
                .map(name -> name + " -> " + name.substring(0, name.indexOf('.')))
                .toList());
  }

  private static List<String> words(String text) {
    return List.of(text.strip().split("\\s+", -1));
  }

  @Test
  void theClientNeedsNeitherAkkaNorServerCode() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("akka..", "scala..", "java.sql..", DEVICE, AGENT, COORDINATOR)
        .check(CLASSES.that(inModule("deploy/client")));
  }

  @Test
  void theAdminLibraryKnowsNoTerminal() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(ADMIN, ACME, PUBLISHER)
            .and()
            .doNotHaveSimpleName("Streams") // It writes the output file that is named "-".
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("picocli..", "io.countersign.deploy.cli..")
            .orShould()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err")
            .orShould()
            .callMethod(System.class, "console")
            .orShould()
            .callMethod(System.class, "exit", int.class));
  }

  /** The launchers leave the lab off the class path, so nothing else may need it. */
  @Test
  void nothingDependsOnTheLab() {
    DescribedPredicate<JavaClass> inLab = inModule("deploy/lab");
    assertThat(CLASSES.that(inLab)).isNotEmpty();
    check(noClasses().that(DescribedPredicate.not(inLab)).should().dependOnClassesThat(inLab));
  }

  private static DescribedPredicate<JavaClass> inModule(String module) {
    Map<String, Boolean> known = new HashMap<>();
    return DescribedPredicate.describe(
        "are in " + module,
        type ->
            known.computeIfAbsent(
                type.getName(),
                name ->
                    Files.exists(classesOf(module).resolve(name.replace('.', '/') + ".class"))));
  }

  /**
   * Groups packages by the name that the function gives them; an empty name leaves one out. The
   * views of the API count as a package of their own, because they share only its supported name
   * with the coordinator.
   */
  private static ArchRule cycleFree(UnaryOperator<String> group) {
    DescribedPredicate<JavaClass> isView =
        inModule("deploy/assessment").and(JavaClass.Predicates.resideInAPackage(COORDINATOR));
    return slices()
        .assignedFrom(
            new SliceAssignment() {
              @Override
              public SliceIdentifier getIdentifierOf(JavaClass type) {
                String name =
                    group.apply(type.getPackageName() + (isView.test(type) ? ".views" : ""));
                return name.startsWith("io.countersign.")
                    ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
              }

              @Override
              public String getDescription() {
                return "packages";
              }
            })
        .should()
        .beFreeOfCycles();
  }

  private static void check(ArchRule rule) {
    rule.check(CLASSES);
  }
}
