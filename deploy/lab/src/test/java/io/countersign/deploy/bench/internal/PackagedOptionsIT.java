package io.countersign.deploy.bench.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.local.RingFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PackagedOptionsIT {
  @Test
  void readsThemFromThePackagesLauncherAndUnit() throws Exception {
    try (Workspace workspace = Workspace.create(warning -> {})) {
      PackagedOptions packaged = PackagedOptions.read(workspace, Path.of("../.."));

      assertThat(packaged.options())
          .anyMatch(option -> option.startsWith("-Xmx"))
          .noneMatch(option -> option.startsWith("-Dcountersign."));
      assertThat(packaged.environment()).containsKey("MALLOC_ARENA_MAX");
    }
  }

  @Test
  void replacesOnlyTheTuningOfALocalNode() {
    ProcessBuilder node =
        new ProcessBuilder(
            "java -Xmx96m -XX:SharedArchiveFile=a -cp jars -Xms48m -Dcountersign.run=r Main node --conf c"
                .split(" ", -1));
    node.environment().put("LOCAL_TUNING", "1");

    new PackagedOptions(List.of("-Xmx256m"), Map.of("UNIT", "2"))
        .prepare(new RingFolder.NodeFolder(Path.of("amber")), node);

    assertThat(String.join(" ", node.command()))
        .isEqualTo(
            "java -Xmx256m -XX:SharedArchiveFile=a -Dcountersign.run=r -cp jars Main node --conf c");
    assertThat(node.environment()).containsEntry("UNIT", "2").doesNotContainKey("LOCAL_TUNING");
  }
}
