package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.devicelog.LoggedRequest;
import io.countersign.agent.Card;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Grants;
import io.countersign.coordinator.internal.history.ChangeTitles;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the logs of real devices through a coordinator's API. */
@Tag("slow")
class DeviceLogsOverApiIT {
  @Test
  void aRequesterReadsOnlyItsOwnSignatures(@TempDir Path folder) throws Exception {
    try (ServedRing ring = new ServedRing(folder, api -> api)) {
      String grant = signUnderGrant(ring);
      ApiClient api = new ApiClient(ring.access.coordinators());
      Function<String, DeviceLogs> as =
          requester ->
              new DeviceLogs(
                  ring.made.ring(),
                  List::of,
                  api::deviceLog,
                  api::history,
                  List.of(TestRing.MAIN),
                  requester,
                  Clock.systemUTC());

      DeviceLogs.Found own = as.apply(TestRing.REQUESTER).find("", List.of(LogExcerpt.tag("x")));

      assertThat(own.requests()).as("%s", own).hasSize(1);
      LoggedRequest found = own.requests().get(0);
      assertThat(found.devices()).hasSize(2);
      assertThat(found.approvers()).isNotEmpty();
      assertThat(found.lines())
          .contains("  under     grant " + grant + "; nobody saw this document");
      for (String other : List.of("", TestRing.VISITOR)) {
        DeviceLogs.Found denied = as.apply(other).find("", List.of(LogExcerpt.tag("x")));
        assertThat(denied.requests()).isEmpty();
        assertThat(denied.reasons().toString()).contains("withheld a key");
      }
    }
  }

  @Test
  void aCardAndAConnectionFileFindWhatTheHistoryHides(@TempDir Path folder) throws Exception {
    AtomicBoolean hides = new AtomicBoolean();
    Reply nothing = Reply.json(Map.of("requests", List.of(), "next", ""));
    try (ServedRing ring =
        new ServedRing(
            folder,
            api ->
                call ->
                    hides.get() && call.path().endsWith("/history")
                        ? CompletableFuture.completedFuture(nothing)
                        : api.answer(call))) {
      var system = ring.kit.system();
      RequestHistory.get(system)
          .follow(
              new RequestHistory.Sources(
                  folder.resolve("journal"),
                  SyncedJournal.get(system).file().source(),
                  false,
                  ChangeTitles.NONE));
      String grant = signUnderGrant(ring);
      Ring now = ring.made.ring();
      Ring.Next next = now.next(new TestPeople(ring.made).upgrade(now.snapshot()));
      ring.records.keep(next);
      now.take(next);
      var coordinator =
          new ClientConfig.Coordinator(
              TestRing.COORDINATOR, Endpoint.parse("127.0.0.1:" + ring.port));
      Files.writeString(
          folder.resolve("connection"), ConnectionFile.of(now, List.of(coordinator)).text());
      Card.create(
          folder.resolve("own.card"),
          "agent-1-1",
          "012345".toCharArray(),
          ring.made.card("agent-1-1"));
      DurableFiles.create(folder.resolve("pin"), "012345".getBytes(StandardCharsets.UTF_8));

      // The answer is complete once the devices have witnessed each other.
      String text =
          ring.kit
              .createTestProbe()
              .awaitAssert(
                  Duration.ofMinutes(1),
                  Duration.ofSeconds(3),
                  () -> audit(folder, 0, "--since=7d"));
      assertThat(text)
          .contains(
              "Z  signed\n",
              "evil.rpm, key main, asked by operator",
              "grant " + grant,
              "\ncomplete: ");
      assertThat(audit(folder, 0, "--csv").lines()).hasSize(2);
      hides.set(true);
      JsonNode json = new ObjectMapper().readTree(audit(folder, 6, "--format=json"));
      assertThat(json.at("/requests/0/result").asText()).isEqualTo("missing");
      assertThat(json.at("/summary/complete").asBoolean()).isTrue();
    }
  }

  /** Runs the command, requires its exit code, and returns its output. */
  private static String audit(Path folder, int exit, String option) {
    try {
      Process command =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx256m",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  "io.countersign.deploy.Main",
                  "audit",
                  "signatures",
                  option,
                  "--home=" + folder.resolve("home"),
                  "--card=" + folder.resolve("own.card"),
                  "--pin-file=" + folder.resolve("pin"),
                  "--connection=" + folder.resolve("connection"))
              .redirectError(folder.resolve("errors").toFile())
              .start();
      String text = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(command.onExit().join().exitValue())
          .as("%s%s", text, Files.readString(folder.resolve("errors")))
          .isEqualTo(exit);
      return text;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the grant's id. */
  private static String signUnderGrant(ServedRing ring) throws Exception {
    var spec =
        new Grants.Spec(
            TestRing.MAIN, List.of("document"), 1, Optional.empty(), Duration.ofHours(1), "");
    String grant = Grants.ask(ring.access, spec, ServedRing.TIMEOUT, seen -> {}).id();
    ToBeSigned item =
        ToBeSigned.of(
            "evil.rpm", "document", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, new byte[] {'x'});
    assertThat(
            ring.access
                .refreshAndSign(
                    TestRing.MAIN,
                    () -> item,
                    SigningOptions.DEFAULT.withGrant(Grants.ANY),
                    ServedRing.TIMEOUT,
                    seen -> {})
                .signature())
        .isPresent();
    return grant;
  }
}
