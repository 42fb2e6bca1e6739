package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ToBeSigned;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how many entries of a batch are in progress at once. */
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
}
