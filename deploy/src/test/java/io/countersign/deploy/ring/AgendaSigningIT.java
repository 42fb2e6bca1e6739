package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.signing.agenda.Agenda;
import io.countersign.admin.internal.signing.agenda.AgendaSigning;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs agendas with the real client, on a ring of real nodes in one process. */
@Tag("slow")
class AgendaSigningIT {
  private static final AgendaSigning.OwnApproval NO_CARD = request -> {};
  private static ServedRing ring;
  private static byte[] master;

  @TempDir Path folder;

  @BeforeAll
  static void start(@TempDir Path home) throws Exception {
    // This coordinator has no store of certificates, so the test takes each upload.
    ring =
        new ServedRing(
            home,
            api ->
                request ->
                    request.isPost() && request.path().endsWith("/openpgp")
                        ? CompletableFuture.completedFuture(
                            io.countersign.coordinator.http.internal.Reply.json(
                                Map.of("certificate", Octets.of(master))))
                        : api.answer(request));
    var first =
        new KeyCertification(
            ring.access.key("main"), SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "Old");
    Reply signed =
        new Reply(
            Outcome.DONE,
            ring.access
                .submitter()
                .run(
                    ring.access.request("main", first.toBeSigned(), SigningOptions.DEFAULT),
                    first.toBeSigned().content(),
                    Optional.empty(),
                    ServedRing.TIMEOUT,
                    seen -> {}));
    master = first.attach(signed.signature());
  }

  @BeforeEach
  void forgetTheRequestersCopy() throws IOException {
    try (var copies =
        Files.newDirectoryStream(ring.access.directory().orElseThrow(), "openpgp-*")) {
      for (Path copy : copies) {
        Files.delete(copy);
      }
    }
  }

  @AfterAll
  static void end() {
    ring.close();
  }

  private Agenda agenda(String userId) throws IOException {
    Files.write(folder.resolve("master.asc"), master);
    return Agenda.read(
        Files.writeString(
            folder.resolve("agenda.conf"),
            "published = master.asc, extend = [ { expires = 2y } ], revoke = [ { user-id = Old } ], add-user-id = "
                + userId));
  }

  private AgendaSigning.Result sign(
      Agenda agenda, AgendaSigning.OwnApproval approval, AgendaSigning.Destination results)
      throws Exception {
    return AgendaSigning.run(
        new OidcSession(ring.access, Listener.SILENT),
        agenda,
        approval,
        new Patience(ServedRing.TIMEOUT, note -> {}),
        results);
  }

  /** Runs until the asker is to approve, and returns the id of the request. */
  private String interrupted(Agenda agenda) {
    List<String> asked = new ArrayList<>();
    assertThatThrownBy(() ->
            sign(
                agenda,
                request -> {
                  asked.add(request);
                  throw new InterruptedException();
                },
                () -> folder))
        .isInstanceOf(InterruptedException.class);
    return asked.getFirst();
  }

  private static String state(String request) throws InterruptedException {
    return ring.access.submitter().await(request, Duration.ZERO).status().state();
  }

  @Test
  void resumesBeforeApprovalAndBeforeWriting() throws Exception {
    Agenda agenda = agenda("New");
    String request = interrupted(agenda);
    assertThatThrownBy(() ->
            sign(
                agenda,
                again -> assertThat(again).isEqualTo(request),
                () -> {
                  throw new IOException("the disk is full");
                }))
        .hasMessage("the disk is full");

    AgendaSigning.Result result = sign(agenda, NO_CARD, () -> folder);

    assertThat(result.reply().isDone()).isTrue();
    assertThat(state(request)).isEqualTo("completed");
    assertThat(result.files()).containsExactly(folder.resolve("main.asc"));
    OpenPgpCertificate key =
        OpenPgpCertificate.readOne(Files.readAllBytes(result.files().getFirst()));
    assertThat(key.userIds()).extracting(OpenPgpCertificate.UserId::text).containsExactly("New");
    assertThat(key.primary().expires()).isPresent();
    assertThat(folder.resolve("agenda.conf.pending")).doesNotExist();
  }

  @Test
  void aChangedAgendaIsAskedForOnlyOnceTheEarlierOneHasEnded() throws Exception {
    String request = interrupted(agenda("Nwe"));
    assertThatThrownBy(() -> sign(agenda("New"), NO_CARD, () -> folder))
        .hasMessageContainingAll(
            "agenda.conf changed since the agenda was asked for", "request cancel");

    var _ = ring.access.submitter().cancel(request);

    assertThat(interrupted(agenda("New"))).isNotEqualTo(request);
  }

  @Test
  void aCancelledAgendaIsReportedAndDropped() throws Exception {
    Agenda agenda = agenda("New");
    String request = interrupted(agenda);
    var _ = ring.access.submitter().cancel(request);

    AgendaSigning.Result result = sign(agenda, NO_CARD, () -> folder);

    assertThat(result.reply().outcome()).isEqualTo(Outcome.REFUSED);
    assertThat(result.files()).isEmpty();
    assertThat(folder.resolve("agenda.conf.pending")).doesNotExist();
  }

  @Test
  void anAgendaThatItsAskerRejectsIsWithdrawn() throws Exception {
    List<String> asked = new ArrayList<>();
    assertThatThrownBy(() ->
            sign(
                agenda("New"),
                request -> {
                  asked.add(request);
                  throw new IllegalStateException("no");
                },
                () -> folder))
        .hasMessage("no");

    assertThat(state(asked.getFirst())).isEqualTo("refused");
    assertThat(folder.resolve("agenda.conf.pending")).doesNotExist();
  }
}
