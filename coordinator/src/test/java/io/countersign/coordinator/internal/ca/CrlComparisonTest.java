package io.countersign.coordinator.internal.ca;

import static io.countersign.protocol.testing.TestCrls.crl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.AskCrl;
import io.countersign.protocol.wire.DeviceProtocol.CrlKnown;
import io.countersign.protocol.wire.DeviceProtocol.ShowCrl;
import io.countersign.protocol.wire.DeviceProtocol.ShowExpired;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares a database with a device whose answers the test sets. */
class CrlComparisonTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final Ring.KeySet KEY = RING.ring().key(TestRing.MAIN).orElseThrow();
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final Octets OTHER = Octets.of(new byte[32]);

  private final List<DeviceProtocol> sent = new ArrayList<>();
  private CaDatabase database;
  private Optional<CrlComparison.Stored> stored = Optional.empty();
  private CrlKnown device;

  /** What the device knows once it was shown a CRL. */
  private CrlKnown taught;

  private List<String> entries = List.of();

  @BeforeEach
  void open(@TempDir Path folder) {
    database = new CaDatabase(new FileCaStorage(folder), folder, InstantSource.fixed(NOW));
  }

  private void record(String purpose, byte[] content) throws IOException {
    SignedRequest signed = TestPurposes.request(RING, KEY.name(), purpose, "tbs", content, NOW);
    database.record(
        new SigningInput(KEY, signed.id(), signed.request(), Octets.of(content)),
        Octets.of(new byte[256]));
  }

  private Octets store(byte[] crl) throws IOException {
    record("crl", crl);
    CrlContents contents = CrlContents.of(Octets.of(crl));
    stored =
        Optional.of(new CrlComparison.Stored(database.crl(KEY).orElseThrow().entry(), contents));
    return contents.digest();
  }

  private void deviceKnows(int number, Octets digest, LongStream serials) {
    entries = serials.mapToObj(serial -> Long.toHexString(serial) + ":0:1").toList();
    device = new CrlKnown(0, "" + number, digest, entries.size(), List.of());
    taught = device;
  }

  private CrlKnown answer(DeviceProtocol message) {
    sent.add(message);
    if (message instanceof ShowCrl) {
      device = taught;
    }
    return message instanceof AskCrl ask
        ? new CrlKnown(
            0,
            device.number(),
            device.digest(),
            device.count(),
            entries.stream().skip(ask.from()).limit(ask.limit()).toList())
        : device;
  }

  private CrlExchange.Standing compare(BigInteger... dropping) {
    CrlComparison.Parties parties =
        new CrlComparison.Parties() {
          @Override
          public CompletionStage<CrlKnown> call(LongFunction<DeviceProtocol> message) {
            return CompletableFuture.completedFuture(answer(message.apply(0)));
          }

          @Override
          public <T> CompletionStage<T> lookUp(CaService.Work<T> work) {
            try {
              return CompletableFuture.completedFuture(work.on(database));
            } catch (IOException e) {
              return CompletableFuture.failedFuture(e);
            }
          }
        };
    return new CrlComparison(parties, KEY, stored)
        .run(List.of(dropping))
        .toCompletableFuture()
        .join();
  }

  @Test
  void aDeviceThatIsInStepIsAskedOnce() throws IOException {
    deviceKnows(3, store(crl(3, 10, 11)), LongStream.of(10, 11));

    assertThat(compare())
        .isEqualTo(new CrlExchange.Standing(BigInteger.valueOf(3), false, List.of()));
    assertThat(sent).hasSize(1);
  }

  @Test
  void aDeviceThatIsAheadGivesAllItsPages() throws IOException {
    store(crl(3, 1, 2));
    deviceKnows(4, OTHER, LongStream.rangeClosed(1, 12_000));

    CrlExchange.Standing standing = compare();

    assertThat(standing.ahead()).isTrue();
    assertThat(standing.missing()).hasSize(11_998);
    assertThat(sent).allMatch(AskCrl.class::isInstance);
  }

  @Test
  void aDeviceThatMissedADropIsShownTheCrlAndOnlyTheExpiredCertificate() throws IOException {
    record("x509", TestCrls.leaf(10, KEY.publicKey(), "2029-01-01T00:00:00Z"));
    record("x509", TestCrls.leaf(11, KEY.publicKey(), "2031-01-01T00:00:00Z"));
    Octets digest = store(crl(3, 12));
    deviceKnows(1, OTHER, LongStream.of(10, 11, 12));
    taught = new CrlKnown(0, "3", digest, 3, List.of());

    assertThat(compare().missing())
        .extracting(RevokedEntry::serial)
        .containsExactly(BigInteger.valueOf(11));
    assertThat(sent)
        .contains(
            new ShowCrl(0, KEY.name(), 0, 1, stored.orElseThrow().entry().der()),
            new ShowExpired(
                0, KEY.name(), List.of(database.expired(KEY, BigInteger.TEN).orElseThrow())));
  }

  @Test
  void aDeviceThatListsLessThanItClaimsOrIgnoresTheCrlHasNoStanding() throws IOException {
    store(crl(3, 10));
    deviceKnows(4, OTHER, LongStream.of(10, 11));
    entries = List.of();
    assertThatThrownBy(this::compare).hasMessageContaining("its list changed");

    deviceKnows(1, OTHER, LongStream.empty());
    assertThatThrownBy(this::compare).hasMessageContaining("did not take the CRL");
  }
}
