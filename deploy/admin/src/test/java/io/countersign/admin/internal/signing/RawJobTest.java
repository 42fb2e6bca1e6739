package io.countersign.admin.internal.signing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.client.ToBeSigned;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how much of a document is read and sent for a raw signature. */
class RawJobTest {
  private static final Ring RING = TestRing.shared(2, 3).ring();
  private static final KeyRecord ED25519 =
      FurtherKey.ofMinisign(RING, "small", "0123456789ABCDEF").record();

  @TempDir Path folder;

  private Document read(KeyRecord key, long size) throws IOException {
    String file = folder.resolve("sparse").toString();
    try (RandomAccessFile sparse = new RandomAccessFile(file, "rw")) {
      sparse.setLength(size);
    }
    return RawJob.read(new DocumentSource(file), key, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512);
  }

  @Test
  void anEd25519KeyTakesAFileUpToItsLimit() throws IOException {
    assertThat(read(ED25519, Wire.MAX_CONTENT).content()).isPresent();
    assertThatThrownBy(() -> read(ED25519, Wire.MAX_CONTENT + 1L))
        .hasMessageContainingAll("sparse: ", "at most 1 MiB");
  }

  @Test
  void anEndlessStreamIsRefused() {
    DocumentSource endless = new DocumentSource("/dev/zero");

    assertThatThrownBy(() -> RawJob.read(endless, ED25519, SignatureAlgorithm.ED25519))
        .hasMessageContaining("at most 1 MiB");
  }

  @Test
  void anRsaKeyHasALimitOnlyIfItsDevicesInspectTheContent() throws IOException {
    long large = 9L * Wire.MAX_CONTENT;
    KeyRecord ca = FurtherKey.of(RING, "ca", "x509").record();

    assertThat(read(RING.key(TestRing.MAIN).orElseThrow().record(), large).size()).isEqualTo(large);
    assertThatThrownBy(() -> read(ca, large)).hasMessageContaining("devices can inspect");
  }

  @Test
  void aFileOfABatchIsEnclosedIfApproversWouldOtherwiseHaveToCompareIt() throws IOException {
    assertThat(inBatch("format=raw compare=digests").content()).isPresent();
    assertThat(inBatch("format=raw compare=always").content()).isEmpty();
    assertThat(inBatch("format=raw compare=optional").content()).isEmpty();
  }

  private ToBeSigned inBatch(String limits) throws IOException {
    TestRing made = TestRing.of(2, 3);
    Ring ring = made.ring().snapshot();
    TestLimits.limit(new TestPeople(made), ring, limits);
    Ring.KeySet key = ring.key(TestRing.MAIN).orElseThrow();
    return RawJob.toBeSigned(
        ring,
        key,
        "app",
        read(key.record(), Wire.MAX_CONTENT),
        SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512,
        /* enclose= */ false);
  }
}
