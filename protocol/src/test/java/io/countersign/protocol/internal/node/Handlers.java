package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Asserts that a dispatcher has a handler for every case of a sealed type. Java 17 has no
 * exhaustive switch over types, and both Akka and a chain of {@code instanceof} tests skip an
 * unknown case silently.
 *
 * <p>A case counts as handled if the dispatcher's bytecode tests for it with {@code instanceof},
 * names its class literal (as {@code onMessage} does), or reads the enum constant in a method that
 * calls {@code onMessageEquals}. Creating a message, a cast and a catch-all branch do not count.
 */
public final class Handlers {
  private final String dispatcher;
  private final Set<String> handled = new HashSet<>();

  private Handlers(String dispatcher, List<JavaCodeUnit> code) {
    this.dispatcher = dispatcher;
    for (JavaCodeUnit unit : code) {
      unit.getInstanceofChecks().forEach(check -> handled.add(check.getRawType().getName()));
      unit.getReferencedClassObjects().forEach(type -> handled.add(type.getRawType().getName()));
      if (unit.getMethodCallsFromSelf().stream()
          .anyMatch(call -> call.getName().equals("onMessageEquals"))) {
        unit.getFieldAccesses()
            .forEach(read -> handled.add(read.getTargetOwner().getName() + "." + read.getName()));
      }
    }
  }

  /**
   * Reads the handlers in the named methods of a class, including their lambdas. Name the methods
   * if the class also tests for the same types elsewhere; with no names, all methods are read.
   */
  public static Handlers in(Class<?> dispatcher, String... methods) {
    List<String> names = List.of(methods);
    List<JavaCodeUnit> code =
        new ClassFileImporter()
            .importClass(dispatcher).getCodeUnits().stream()
                .filter(unit -> names.isEmpty() || names.contains(unit.getName()))
                .toList();
    assertThat(code.stream().map(JavaCodeUnit::getName))
        .as("methods of " + dispatcher.getName())
        .containsAll(names);
    return new Handlers(dispatcher.getSimpleName(), code);
  }

  /**
   * Fails unless every concrete case of the sealed type has a handler.
   *
   * @param exempt cases, or sealed groups of cases, that this dispatcher deliberately ignores or
   *     passes on as a whole
   */
  public void assertCover(Class<?> sealedType, Class<?>... exempt) {
    assertThat(sealedType.isSealed()).as(sealedType.getName() + " is sealed").isTrue();
    List<String> missing = new ArrayList<>();
    cases(sealedType, List.of(exempt))
        .filter(type -> !handled.contains(type.getName()))
        .flatMap(Handlers::names)
        .filter(name -> !handled.contains(name))
        .forEach(missing::add);
    assertThat(missing)
        .as("cases of %s without a handler in %s", sealedType.getSimpleName(), dispatcher)
        .isEmpty();
  }

  private static Stream<Class<?>> cases(Class<?> type, List<Class<?>> exempt) {
    if (exempt.contains(type)) {
      return Stream.empty();
    }
    return type.isSealed() && !type.isEnum()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(sub -> cases(sub, exempt))
        : Stream.of(type);
  }

  private static Stream<String> names(Class<?> type) {
    return type.isEnum()
        ? Arrays.stream(type.getEnumConstants())
            .map(constant -> type.getName() + "." + ((Enum<?>) constant).name())
        : Stream.of(type.getName());
  }
}
