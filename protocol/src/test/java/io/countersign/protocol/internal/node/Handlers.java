package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeModel;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Asserts that a dispatcher has a handler for every case of a sealed type. The compiler does not
 * notice an unknown case in Akka's builders, a chain of {@code instanceof} tests, or a switch with
 * a default.
 *
 * <p>A case counts as handled if the dispatcher's bytecode tests for it with {@code instanceof} or
 * a switch, names its class literal (as {@code onMessage} does), or reads the enum constant in a
 * method that calls {@code onMessageEquals}. Creating a message, a cast and a catch-all branch do
 * not count.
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
    Handlers found = new Handlers(dispatcher.getSimpleName(), code);
    found.handled.addAll(switchLabels(dispatcher, names));
    return found;
  }

  /** Returns the types that pattern switches test for, which ArchUnit does not report. */
  private static List<String> switchLabels(Class<?> dispatcher, List<String> methods) {
    String file = "/" + dispatcher.getName().replace('.', '/') + ".class";
    try (InputStream in = dispatcher.getResourceAsStream(file)) {
      return ClassFile.of().parse(in.readAllBytes()).methods().stream()
          .filter(method ->
              methods.isEmpty()
                  || methods.contains(
                      method
                          .methodName()
                          .stringValue()
                          .replaceFirst("^lambda\\$(\\w+)\\$\\d+$", "$1")))
          .flatMap(method -> method.code().stream().flatMap(CodeModel::elementStream))
          .flatMap(step ->
              step instanceof InvokeDynamicInstruction call
                      && call.name().equalsString("typeSwitch")
                  ? call.bootstrapArgs().stream()
                  : Stream.empty())
          .flatMap(label ->
              label instanceof ClassDesc type
                  ? Stream.of(type.packageName() + "." + type.displayName())
                  : Stream.empty())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
