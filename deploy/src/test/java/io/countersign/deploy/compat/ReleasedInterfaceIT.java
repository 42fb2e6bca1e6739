package io.countersign.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.node.NodeExit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands, options, exit codes, routes and JSON fields of every release all still exist. */
class ReleasedInterfaceIT {
  private static final String REQUIRES = " requires ";
  private static final Set<String> CURRENT = CommandList.lines();

  /** Keys of the OpenAPI document that hold prose, or a list of values that may grow. */
  private static final Set<String> FREE =
      Set.of("description", "summary", "example", "info", "enum");

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"})
  void everyCommandAndOptionStillExists(String release) throws IOException {

    assertThat(releasedCommands(release))
        .contains("countersign sign --key VALUE")
        .filteredOn(line -> !line.contains(REQUIRES) && !CURRENT.contains(line))
        .as("gone")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"})
  void noReleasedCommandRequiresANewOption(String release) throws IOException {
    List<String> released = releasedCommands(release);

    assertThat(CURRENT)
        .filteredOn(line -> line.contains(REQUIRES))
        .filteredOn(line -> released.contains(line.substring(0, line.indexOf(REQUIRES))))
        .isSubsetOf(released);
  }

  @Test
  void exitCodesKeepTheirNumbers() {
    assertThat(Stream.of(ExitCode.values()).map(exit -> exit + "=" + exit.code()))
        .contains(
            "DONE=0",
            "LOCAL=1",
            "REMOTE=2",
            "REFUSED=3",
            "PENDING=4",
            "CANNOT_SUCCEED=5",
            "INTEGRITY=6",
            "BAD_SIGNATURE=10",
            "WRONG_KEY=11",
            "INCOMPLETE=12",
            "OVER=13");
    assertThat(Stream.of(NodeExit.values()).map(exit -> exit + "=" + exit.code()))
        .contains(
            "CONFIG=64",
            "INTEGRITY=65",
            "UNAVAILABLE=69",
            "FAULT=70",
            "LOG_UNWRITABLE=74",
            "REJOIN=75",
            "STANDBY=76",
            "PERMISSIONS=77",
            "ERASED=78",
            "REVOKED=79");
  }

  @ParameterizedTest
  @CsvSource({
    "0.1.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.2.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.2.0/service-openapi.json, service/internal/http, /v1/do/post/responses/200",
    "0.3.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.3.0/service-openapi.json, service/internal/http, /v1/do/post/responses/200",
    "0.4.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.4.0/service-openapi.json, service/internal/http, /v1/do/post/responses/200",
    "0.5.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.5.0/service-openapi.json, service/internal/http, /v1/do/post/responses/200",
    "0.6.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.6.0/service-openapi.json, service/internal/http, /v1/do/post/responses/200",
    "0.7.0/openapi.json, coordinator/http, /v1/requests/post/responses/202",
    "0.7.0/service-openapi.json, service/internal/http, /v1/do/post/responses/200"
  })
  void everyRouteAnswerAndFieldOfTheApiStillExists(String frozen, String owner, String answer)
      throws IOException {
    List<String> released = apiPaths("/released/" + frozen);

    assertThat(released).contains("/paths/" + answer);
    List<String> current = apiPaths("/io/countersign/" + owner + "/openapi.json");
    assertThat(released).filteredOn(path -> !current.contains(path)).as("gone").isEmpty();
  }

  private static List<String> releasedCommands(String release) throws IOException {
    return text("/released/" + release + "/commands.txt").lines().toList();
  }

  /** The path of every object member in an OpenAPI document, and the value of every type. */
  private static List<String> apiPaths(String resource) throws IOException {
    List<String> paths = new ArrayList<>();
    collect("", new ObjectMapper().readTree(text(resource)), paths);
    return paths;
  }

  private static void collect(String path, JsonNode node, List<String> paths) {
    paths.add(path.endsWith("/type") && node.isTextual() ? path + "=" + node.asText() : path);
    for (var member : node.properties()) {
      if (path.endsWith("/properties") || !FREE.contains(member.getKey())) {
        collect(path + "/" + member.getKey(), member.getValue(), paths);
      }
    }
  }

  private static String text(String resource) throws IOException {
    try (InputStream in = ReleasedInterfaceIT.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
