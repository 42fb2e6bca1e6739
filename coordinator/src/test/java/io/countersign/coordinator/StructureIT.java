package io.countersign.coordinator;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.Behavior;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests that neither the actor classes nor the internal packages form a dependency cycle. */
class StructureIT {
  private static final String ROOT = "io.countersign.coordinator";
  private static final Set<String> ACTOR_PACKAGES =
      Set.of(
          ROOT,
          ROOT + ".internal.entity",
          ROOT + ".internal.node",
          ROOT + ".internal.pause",
          ROOT + ".internal.token",
          ROOT + ".internal.delegation");
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages(ROOT);

  @Test
  void theActorClassesFormNoCycle() {
    slices().assignedFrom(new TopLevelClasses()).should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void theInternalPackagesFormNoCycle() {
    slices().matching(ROOT + ".internal.(*)..").should().beFreeOfCycles().check(CLASSES);
  }

  @Test
  void everyActorIsInAPackageThatIsChecked() {
    assertThat(CLASSES.stream().filter(c -> Behavior.class.isAssignableFrom(c.reflect())))
        .isNotEmpty()
        .allMatch(actor -> ACTOR_PACKAGES.contains(actor.getPackageName()));
  }

  @Test
  void everyEventSourcedActorHasABacklogAndNeverStashes() {
    assertThat(
            CLASSES.stream().filter(c -> EventSourcedBehavior.class.isAssignableFrom(c.reflect())))
        .isNotEmpty()
        .allSatisfy(actor ->
            assertThat(actor.getMethodCallsFromSelf())
                .as(actor.getName())
                .map(call -> call.getTargetOwner().getSimpleName() + "." + call.getName())
                .contains("Backlog.around", "Backlog.handler", "Backlog.recovered")
                .doesNotContain("EffectFactories.stash"));
  }

  /** Puts each top-level class of the actor packages, with its nested types, in a slice. */
  private static final class TopLevelClasses implements SliceAssignment {
    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      // Coordinator.Message is an empty marker that the public CoordinatorCommand extends.
      return ACTOR_PACKAGES.contains(type.getPackageName())
              && !type.isEquivalentTo(Coordinator.Message.class)
          ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
          : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return "actor classes";
    }
  }
}
