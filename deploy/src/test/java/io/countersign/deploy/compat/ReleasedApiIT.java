package io.countersign.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's classes keep what the public Java types of every release promised. */
class ReleasedApiIT {
  private static final Path RELEASED = Path.of("src/test/resources/released");

  static Stream<Path> releases() throws IOException {
    return Samples.list(RELEASED, ".*").stream();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyRecordedPromiseIsKept(Path release) throws IOException {
    Map<String, Set<String>> recorded =
        PublicApi.parse(Files.readAllLines(release.resolve("api.txt")));

    assertThat(recorded).isNotEmpty();
    assertThat(broken(recorded)).as("broken promises of " + release.getFileName()).isEmpty();
  }

  @Test
  void aMissingTypeOrMemberIsReported() {
    List<String> lines =
        List.of("io.countersign.Gone", " class", "java.lang.String", " gone():int");

    assertThat(broken(PublicApi.parse(lines)))
        .containsExactly("io.countersign.Gone is gone", "java.lang.String: gone():int");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Plain    | Empty          | run(List<String>):int
          Plain    | OtherResult    | run(List<String>):int
          Plain    | OtherArgument  | run(List<String>):int
          Plain    | Throwing       | run(List<String>):int
          Plain    | Narrowed       | run(List<String>):int
          Plain    | Static         | run(List<String>):int
          Plain    | FinalMethod    | override run(List)
          Plain    | FinalClass     | subtype with
          Plain    | AbstractClass  | concrete
          Plain    | Hidden         | class
          Plain    | NoConstructor  | new()
          Narrowed | Empty          | protected run(List<String>):int
          Marked   | Plain          | extends Cloneable
          Variable | Constant       | assign count
          Contract | Plain          | interface
          Contract | LongerContract | subtype with run(List)
          Contract | SealedContract | subtype with run(List)
          Lenient  | LongerContract | subtype with run(List)
          """)
  void anIncompatibleChangeIsReported(String before, String after, String promise)
      throws ClassNotFoundException {
    assertThat(example(after).broken(example(before).promises())).contains(promise);
  }

  @ParameterizedTest
  @CsvSource({
    "Empty, Plain",
    "Plain, Marked",
    "Plain, Inheriting",
    "Narrowed, Plain",
    "FinalClass, Plain",
    "Constant, Variable",
    "Contract, Lenient",
    "LongerContract, Lenient"
  })
  void aCompatibleChangeIsNot(String before, String after) throws ClassNotFoundException {
    assertThat(example(after).broken(example(before).promises())).isEmpty();
  }

  private static PublicApi example(String name) throws ClassNotFoundException {
    return new PublicApi(PublicApi.load(ApiExamples.class.getName() + "$" + name));
  }

  private static List<String> broken(Map<String, Set<String>> recorded) {
    List<String> found = new ArrayList<>();
    recorded.forEach(
        (name, promises) -> {
          try {
            new PublicApi(PublicApi.load(name))
                .broken(promises)
                .forEach(promise -> found.add(name + ": " + promise));
          } catch (ClassNotFoundException gone) {
            found.add(name + " is gone");
          }
        });
    return found;
  }
}
