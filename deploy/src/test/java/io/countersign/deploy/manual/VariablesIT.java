package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.ProductSources.matches;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares the product's own environment variables with docs/reference/environment.md. */
class VariablesIT {
  /** A name, up to the part that a setting of the JCA provider adds. */
  private static final String NAME = "(COUNTERSIGN_(?:JCA_|[A-Z0-9_]+))";

  /** Those that a launcher on Windows and a generated CI workflow set and read themselves. */
  private static final Set<String> LOCAL =
      Set.of("COUNTERSIGN_JAVA", "COUNTERSIGN_CLIENT_URL", "COUNTERSIGN_CLIENT_SHA256");

  @Test
  void thePageListsExactlyTheVariables() throws IOException {
    List<String> sources = new ArrayList<>(ProductSources.all().toList());
    for (Path script : ManualIT.files("countersign[a-z-]*|.*\\.(cmd|pl|sh)")) {
      if (script.toString().matches(".*/deploy/(bin|src/dist)/.*")) {
        sources.add(Files.readString(script));
      }
    }
    List<String> listed =
        ProductSources.firstColumn("Variable", ProductSources.page("environment.md"))
            .flatMap(variable -> matches(NAME, variable))
            .toList();

    assertThat(sources.stream().flatMap(source -> matches(NAME, source)).distinct())
        .filteredOn(variable -> !LOCAL.contains(variable))
        .isNotEmpty()
        .hasSameElementsAs(listed);
  }
}
