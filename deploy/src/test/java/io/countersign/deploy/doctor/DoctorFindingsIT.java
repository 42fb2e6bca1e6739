package io.countersign.deploy.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.doctor.internal.Examination;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what doctor says of this machine. */
class DoctorFindingsIT {
  @Test
  void recognisesANodeWithoutAPidFile(@TempDir Path home) throws Exception {
    // As installed: the directory is where the systemd unit expects it, and the ring links to it.
    Path installed = Files.createDirectory(home.resolve("amber"));
    Path conf = Files.writeString(installed.resolve("node.conf"), "");
    RingFolder ring = RingFolder.of(home, "harbour");
    Files.createSymbolicLink(Files.createDirectories(ring.nodes()).resolve("amber"), installed);
    assertThat(findings(ring)).contains("does not run");

    for (List<String> words :
        List.of(List.of("--conf", conf.toString()), List.of("--conf=amber/node.conf"))) {
      Process node = standIn(home, words);
      try {
        assertThat(findings(ring))
            .contains(
                "runs with pid " + node.pid(), "nodes are started from outside, as by systemd");
      } finally {
        node.destroyForcibly().waitFor();
      }
    }
  }

  @Test
  void aMachineThatJoinedIsNotSentToUp(@TempDir Path home) throws Exception {
    RingFolder ring = RingFolder.of(home, "harbour");
    Files.writeString(Files.createDirectories(ring.node("amber").path()).resolve("node.conf"), "");
    assertThat(findings(ring))
        .contains(
            "nothing of this ring runs here: countersign ring supervise --home %s --ring harbour"
                .formatted(home));
  }

  @Test
  void aLaptopBetweenMeetingsIsSentToAMeeting(@TempDir Path home) throws Exception {
    RingFolder ring = RingFolder.of(home, "master");
    Files.writeString(
        Files.createDirectories(ring.node("ada-laptop").path()).resolve("node.conf"),
        """
        version = 1, ring = master, node = ada-laptop, role = coordinator, log = log
        record { file = ring.jws, sha256 = "%s" }
        listen { host = ada-laptop.invalid, port = %d }
        identity = identity.pem, agreement = agreement.pem
        tls { keystore = tls.p12, passphrase-file = tls.passphrase }
        coordinator { api { host = ada-laptop.invalid, port = 7443 }, journal = journal }
        """
            .formatted("a".repeat(64), TestPorts.reserve()));
    Path node = ring.node("ada-laptop").path();
    for (String name :
        List.of("ring.jws", "identity.pem", "agreement.pem", "tls.p12", "tls.passphrase")) {
      PrivateFiles.replace(node.resolve(name), "unusable");
    }
    for (Path folder : List.of(node, node.resolve("log"), node.resolve("journal"))) {
      Files.setPosixFilePermissions(
          Files.createDirectories(folder), PosixFilePermissions.fromString("rwx------"));
    }
    PrivateFiles.replace(node.resolve("journal/events.journal"), "");
    Files.createDirectories(ring.client());
    Files.writeString(ring.clientConfig(), "requester = ada-laptop-requester");

    assertThat(findings(ring))
        .contains("nothing of this ring runs here: countersign key meeting start")
        .anyMatch(text -> text.matches("ada-laptop.invalid:[0-9]+ is free"));
  }

  @Test
  void namesTheFilesOfAKilledRestore(@TempDir Path home) throws Exception {
    RingFolder ring = RingFolder.of(home, "local");
    Path staged = Files.createDirectories(ring.stagedRestore("amber"));

    assertThat(findings(ring))
        .anyMatch(text -> text.startsWith(staged + " holds the decrypted files"));
  }

  private static List<String> findings(RingFolder ring) throws InterruptedException {
    return Examination.of(ring, Clock.systemUTC())
        .diagnosis()
        .leaves()
        .map(Diagnosis::text)
        .toList();
  }

  /** A process with a node's command line that waits for its standard input. */
  private static Process standIn(Path folder, List<String> options) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("sh", "-c", "echo; read -r line", "io.countersign.deploy.Main", "node", "run"));
    command.addAll(options);
    Process process = new ProcessBuilder(command).directory(folder.toFile()).start();
    assertThat(process.getInputStream().read()).isEqualTo('\n');
    return process;
  }
}
