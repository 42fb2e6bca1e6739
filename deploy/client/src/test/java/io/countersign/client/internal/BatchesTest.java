package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the list of a batch encloses, and how many entries are in progress at once. */
class BatchesTest {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final ToBeSigned SHORT = ToBeSigned.of("a", "document", ALGORITHM, new byte[4096]);
  private static final ToBeSigned LONG =
      ToBeSigned.of("b", "document", ALGORITHM, new byte[256 * 1024]);

  @Test
  void atMostEightLongDocumentsAreInProgress() {
    List<ToBeSigned> items = new ArrayList<>(Collections.nCopies(600, SHORT));
    items.addAll(Collections.nCopies(8, LONG));
    assertThat(Batches.atOnce(items)).isEqualTo(64);

    items.add(LONG);
    assertThat(Batches.atOnce(items)).isEqualTo(8);
  }

  @Test
  void aDocumentThatGoesByItsDigestIsShort() {
    ToBeSigned digest = ToBeSigned.ofDigest("c", ALGORITHM, LONG.digest());
    assertThat(Batches.atOnce(Collections.nCopies(600, digest))).isEqualTo(64);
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
