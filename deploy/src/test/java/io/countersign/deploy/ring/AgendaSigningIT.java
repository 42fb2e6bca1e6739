package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.signing.agenda.Agenda;
import io.countersign.admin.internal.signing.agenda.AgendaSigning;
import io.countersign.client.Outcome;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.MPInteger;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.SignatureSubpacket;
import org.bouncycastle.bcpg.sig.IssuerKeyID;
import org.bouncycastle.bcpg.sig.SignatureCreationTime;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.util.Arrays;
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

  private final List<String> said = new ArrayList<>();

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
                            io.countersign.web.internal.Reply.json(
                                Map.of("certificate", Octets.of(master))))
                        : api.answer(request));
    var first =
        new KeyCertification(
            ring.access.key("main"), SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "Old");
    master = first.attach(value(first.toBeSigned()));
  }

  private static Octets value(ToBeSigned bytes) throws Exception {
    Reply signed =
        new Reply(
            Outcome.DONE,
            ring.access
                .submitter()
                .run(
                    ring.access.request("main", bytes, SigningOptions.DEFAULT),
                    bytes.content(),
                    Optional.empty(),
                    ServedRing.TIMEOUT,
                    seen -> {}));
    return signed.signature();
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
        new OidcSession(ring.access, said::add),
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

  /** Returns the master key with a self-signed photo of 40 KiB, which the ring's copy omits. */
  private static byte[] withLargePhoto() throws Exception {
    OpenPgpCertificate certificate = OpenPgpCertificate.readOne(master);
    PGPPublicKey key = certificate.primary().packet();
    byte[] body = key.getPublicKeyPacket().getEncodedContents();
    String photo = "0000a000" + "ff00009ffb64" + "00".repeat(0xa000 - 6);
    byte[] over =
        Octets.ofHex("99%04x%sd1%s".formatted(body.length, Octets.of(body).hex(), photo))
            .toByteArray();
    SignatureSubpacket[] fields = {
      new SignatureCreationTime(false, Date.from(Instant.now())),
      new IssuerKeyID(false, key.getKeyID())
    };
    byte[] hashed =
        Arrays.concatenate(
            over, certification(key, fields, new byte[2], BigInteger.ONE).getSignatureTrailer());
    Octets value =
        value(
            ToBeSigned.of(
                KeySignature.NAME + "add a photo",
                Purposes.DOCUMENT,
                SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
                hashed));
    byte[] start = Arrays.copyOf(Octets.of(hashed).sha256().toByteArray(), 2);
    return Arrays.concatenate(
        certificate.encoded(),
        Octets.ofHex("d1ff" + photo).toByteArray(),
        certification(key, fields, start, new BigInteger(1, value.toByteArray())).getEncoded());
  }

  private static SignaturePacket certification(
      PGPPublicKey key, SignatureSubpacket[] fields, byte[] digestStart, BigInteger value) {
    return new SignaturePacket(
        PGPSignature.POSITIVE_CERTIFICATION,
        key.getKeyID(),
        key.getAlgorithm(),
        HashAlgorithmTags.SHA256,
        fields,
        new SignatureSubpacket[0],
        digestStart,
        new MPInteger[] {new MPInteger(value)});
  }

  @Test
  void extendsAKeyWithALargePhoto() throws Exception {
    Agenda agenda = agenda("New");
    Files.write(folder.resolve("master.asc"), withLargePhoto());

    Path written = sign(agenda, NO_CARD, () -> folder).files().getFirst();

    assertThat(OpenPgpCertificate.readOne(Files.readAllBytes(written)).photos(Instant.now()))
        .singleElement()
        .matches(one -> one.certification().getHashedSubPackets().getKeyExpirationTime() > 0);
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

  @Test
  void anAgendaWhoseSheetCannotBeConfirmedIsWithdrawn() throws Exception {
    List<String> asked = new ArrayList<>();
    assertThatThrownBy(() ->
            sign(
                agenda("New"),
                request -> {
                  asked.add(request);
                  throw new IOException("the card cannot be read");
                },
                () -> folder))
        .hasMessage("the card cannot be read");

    assertThat(state(asked.getFirst())).isEqualTo("refused");
    assertThat(folder.resolve("agenda.conf.pending")).doesNotExist();
  }

  @Test
  void anInterruptedAgendaIsSaidToStayOpen() throws Exception {
    String request = interrupted(agenda("New"));

    assertThat(said).anyMatch(line -> line.contains("stays open") && line.contains(request));
  }
}
