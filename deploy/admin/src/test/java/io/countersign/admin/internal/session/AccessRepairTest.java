package io.countersign.admin.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Step;
import io.countersign.deploy.local.RingFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessRepairTest {
  @Test
  void aRequestersExposedKeyIsNotReplaced(@TempDir Path home) throws Exception {
    RingFolder folder = RingFolder.of(home, "ring");
    Path keys = Files.createDirectories(RequesterFiles.directory(folder).resolve("keys"));
    Files.writeString(folder.clientConfig(), "requester = operator");
    Path key = Files.createFile(keys.resolve("identity.pem"));
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(RequesterFiles.finding(folder).orElseThrow().cure())
        .extracting(Step::shell)
        .containsExactly("chmod 600 " + key);

    Files.delete(key);
    assertThat(RequesterFiles.finding(folder).orElseThrow().cure().get(0).command())
        .startsWith("node", "replace");
  }
}
