package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the list of a batch encloses, how much fits, and what stays in memory. */
class BatchesIT {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final ToBeSigned SHORT = ToBeSigned.of("a", "document", ALGORITHM, new byte[4096]);
  private static final ToBeSigned LONG =
      ToBeSigned.of("b", "document", ALGORITHM, new byte[256 * 1024]);

  @Test
  void longDocumentsStayOutOfThePendingFileAndAreStillEnclosed(@TempDir Path folder)
      throws IOException {
    List<ToBeSigned> items = new ArrayList<>(Collections.nCopies(998, LONG));
    items.addAll(List.of(SHORT, ToBeSigned.ofDigest("c", ALGORITHM, LONG.digest())));
    BatchItems.Budget budget = new BatchItems.Budget(16);
    Path file = folder.resolve("pending");
    new PendingFile(
            Map.of(), "request", items.stream().map(Prepared::new).map(budget::keep).toList())
        .create(file);

    BatchItems read =
        new BatchItems(
            PendingFile.read(file).orElseThrow().items(), (slot, item) -> LONG.content());

    assertThat(Files.size(file)).isLessThan(1 << 20);
    assertThat(Batches.releaseList(read.listed(), /* subjects= */ true))
        .isEqualTo(Batches.releaseList(items, /* subjects= */ true));
    for (int slot : List.of(0, 997, 998, 999)) {
      assertThat(read.restored(slot)).isEqualTo(new Prepared(items.get(slot)));
      assertThat(read.isEnclosed(slot)).isEqualTo(items.get(slot).content().isPresent());
    }
  }

  @Test
  void aChangedInputIsNotSentAndDoesNotGoByItsDigest() {
    List<Prepared> kept = List.of(new BatchItems.Budget(64).keep(new Prepared(LONG)));
    byte[] other = new byte[(int) LONG.size()];
    other[0] = 1;

    for (Optional<Octets> now : List.of(Optional.of(Octets.of(other)), Optional.<Octets>empty())) {
      assertThatThrownBy(() -> new BatchItems(kept, (slot, item) -> now).restored(0))
          .isInstanceOfSatisfying(
              FormatException.class,
              e -> assertThat(e.kind()).isEqualTo(FormatException.Kind.CHANGED));
    }
  }

  @Test
  void aThousandLongMavenPathsFit(@TempDir Path folder) throws IOException {
    String artifact = "spring-cloud-starter-circuitbreaker-reactor-resilience4j";
    Path file =
        Files.writeString(
            folder.resolve(artifact + "-3.2.0-20270102.212357-114-test-sources.jar"), "text");
    FileFormat format =
        FileFormat.named("openpgp").withAlgorithm(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512);
    ToBeSigned item =
        new FormatSigning(format, LocalSigner.MAIN.key(), file, Instant.EPOCH)
            .prepare()
            .toBeSigned();
    FileSubject plain = item.subject().orElseThrow();
    Map<String, String> parameters = new HashMap<>(plain.parameters());
    parameters.put("directory", "org/springframework/cloud/" + artifact + "/3.2.0-SNAPSHOT");
    FileSubject placed =
        new FileSubject(plain.name(), plain.size(), plain.sha256(), plain.format(), parameters);

    Octets list =
        Batches.releaseList(
            Collections.nCopies(Batch.MAX_ENTRIES, item.withSubject(placed)), /* subjects= */ true);

    assertThat(list.length()).isLessThan(Mandate.MAX_BYTES);
  }

  @Test
  void theListEnclosesAShortTextAndOneWithoutItIsStillResumed(@TempDir Path folder)
      throws IOException {
    List<ToBeSigned> items = new ArrayList<>();
    for (String content : List.of("tag v1.0\n", "binary\0")) {
      Path file = Files.writeString(folder.resolve("file"), content);
      items.add(
          new FormatSigning(
                  FileFormat.named("openpgp"), LocalSigner.MAIN.key(), file, Instant.EPOCH)
              .prepare()
              .toBeSigned());
    }
    for (boolean subjects : List.of(true, false)) {
      for (boolean texts : List.of(true, false)) {
        Octets list = Batches.list(items, subjects, texts);
        assertThat(Json.read(Batch.PURPOSE, list.toByteArray(), Batch.class).entries())
            .map(entry -> entry.enclosed().isPresent())
            .containsExactly(texts, false);
        assertThat(Batches.listOfSize(items, list.length())).isEqualTo(list);
      }
    }
  }
}
