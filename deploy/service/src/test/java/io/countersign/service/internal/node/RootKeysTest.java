package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RootKeysTest {
  private final ServiceRing made = new ServiceRing();
  private final Storage storage = new MemoryStorage();
  @TempDir Path folder;

  private RootKeys of(String node, IdentitySigner identity) throws IOException {
    Path own = Files.createDirectories(folder.resolve(node));
    return new RootKeys(made.ring, node, identity, storage, own, entry -> {});
  }

  private static String asked(RootKeys roots) throws IOException {
    try (AgreementKey recipient = AgreementKey.fresh()) {
      return roots.claim().secret().document(Octets.of(recipient.spki()), List.of()).what();
    }
  }

  private void loseTheStore() {
    storage.delete(RootKeys.ROW, storage.get(RootKeys.ROW).orElseThrow().version());
  }

  private void recordThatTheRootIsDerived() {
    made.take(
        RingChange.of(made.ring)
            .policy(p -> p.services(all -> all.with(DomainRoots.entry(ServiceRing.DOMAIN)))));
  }

  @Test
  void noServiceMakesAKeyForAnEmptyStore() throws Exception {
    assertThatThrownBy(of("one", made.enrol("one"))::claim).hasMessageContaining("cannot derive");
    assertThat(storage.list("")).isEmpty();
  }

  @Test
  void aDerivedKeyNeedsNoStoreButALostStoreIsNoticed() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    recordThatTheRootIsDerived();
    assertThat(asked(one)).isEqualTo("the root key of domain trial");
    one.share(TestKeys.root());
    assertThat(asked(one)).isEqualTo("the root key of domain trial");

    loseTheStore();
    assertThatThrownBy(one::claim).hasMessageContaining("lost its storage");
    Files.delete(folder.resolve("one").resolve(RootKeys.DERIVED_FILE));
    assertThat(asked(one)).isEqualTo("the root key of domain trial");
  }

  @Test
  void aStoredKeyThatWasInUseStaysWhateverTheRecordSays() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    one.share(TestKeys.root());
    assertThatThrownBy(() -> one.accept(one.claim(), new byte[32]))
        .hasMessageContaining("not the one");
    String fingerprint = one.accept(one.claim(), TestKeys.root());
    recordThatTheRootIsDerived();

    assertThat(one.isDerived()).isFalse();
    assertThat(asked(one)).isEqualTo("the root key " + fingerprint + " of domain trial");
  }

  @Test
  void aDerivedKeyStaysDerivedAfterAnEarlierReleaseNotedItsFingerprint() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    recordThatTheRootIsDerived();
    String fingerprint = one.accept(one.claim(), TestKeys.root());
    one.share(TestKeys.root());
    Files.writeString(folder.resolve("one").resolve(RootKeys.PIN_FILE), fingerprint + "\n");

    assertThat(one.isDerived()).isTrue();
    assertThat(asked(one)).isEqualTo("the root key of domain trial");
  }

  @Test
  void withoutTheStoreTheDerivedKeyCountsOnlyIfItIsTheOneThatWasInUse() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    one.share(TestKeys.root());
    String fingerprint = one.accept(one.claim(), TestKeys.root());
    recordThatTheRootIsDerived();
    loseTheStore();
    assertThatThrownBy(one::claim).hasMessageContaining("root.fingerprint to root.expected");

    Path pin = folder.resolve("one").resolve(RootKeys.PIN_FILE);
    Files.move(pin, pin.resolveSibling("root.expected"));
    assertThat(asked(one)).isEqualTo("the root key of domain trial");
    assertThatThrownBy(() -> one.accept(one.claim(), new byte[32]))
        .hasMessageContaining("cannot derive");
    assertThat(one.accept(one.claim(), TestKeys.root())).isEqualTo(fingerprint);
    assertThat(one.isDerived()).isTrue();
  }

  @Test
  void aLaterServiceGetsItsCapsuleFromAnUnsealedOneAndOutlivesIt() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    one.share(TestKeys.root());
    RootKeys two = of("two", made.enrol("two"));
    assertThatThrownBy(two::claim).hasMessageContaining("unseal another service");

    one.share(TestKeys.root());
    two.accept(two.claim(), TestKeys.root());
    two.share(TestKeys.root());
    made.take(RingChange.of(made.ring).revoke("one"));

    assertThat(asked(two)).endsWith("of domain trial");
  }

  @Test
  void neitherAStrangerNorARevokedServicePlantsAKey() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    RootKeys two = of("two", made.enrol("two"));
    of("one", ServiceRing.MADE.identity(TestRing.REQUESTER)).share(new byte[32]);
    assertThatThrownBy(one::claim).hasMessageContaining("no service of the domain signed");

    one.share(TestKeys.root());
    one.accept(one.claim(), TestKeys.root());
    two.share(new byte[32]);
    made.take(RingChange.of(made.ring).revoke("two"));
    assertThatThrownBy(one::claim).hasMessageContaining(RootKeys.PIN_FILE);
  }

  @Test
  void aSuccessorThatWasAddedBeforeTheRevocationInheritsToo() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    RootKeys two = of("two", made.enrol("two"));
    one.share(TestKeys.root());
    made.take(RingChange.of(made.ring).revoke("one"));
    assertThat(asked(two)).endsWith("of domain trial, handed over from one");
  }

  @Test
  void aReplacedIdentityKeyCountsOnlyForItsOwnService() throws Exception {
    RootKeys former = of("one", made.enrol("one"));
    RootKeys two = of("two", made.enrol("two"));
    former.share(TestKeys.root());
    RootKeys one = of("one", made.enrol("one"));

    assertThatThrownBy(two::claim).hasMessageContaining("unseal another service");

    one.accept(one.claim(), TestKeys.root());
    one.share(TestKeys.root());
    two.accept(two.claim(), TestKeys.root());
  }

  @Test
  void theSuccessorOfARevokedServiceInheritsItsCapsule() throws Exception {
    of("one", made.enrol("one")).share(TestKeys.root());
    made.take(RingChange.of(made.ring).revoke("one"));
    RootKeys two = of("two", made.enrol("two"));
    assertThat(asked(two)).endsWith("of domain trial, handed over from one");

    two.accept(two.claim(), TestKeys.root());
    two.share(TestKeys.root());
    assertThat(asked(two)).endsWith("of domain trial");
  }

  @Test
  void aSuccessorInheritsNothingThatAStrangerSigned() throws Exception {
    var _ = made.enrol("one");
    of("one", ServiceRing.MADE.identity(TestRing.REQUESTER)).share(new byte[32]);
    made.take(RingChange.of(made.ring).revoke("one"));

    assertThatThrownBy(of("two", made.enrol("two"))::claim)
        .hasMessageContaining("no service of the domain signed");
  }

  @Test
  void aKnownKeyIsNeverReplaced() throws Exception {
    RootKeys one = of("one", made.enrol("one"));
    one.share(TestKeys.root());
    one.accept(one.claim(), TestKeys.root());

    one.share(new byte[32]);
    assertThatThrownBy(one::claim).hasMessageContaining(RootKeys.PIN_FILE);

    loseTheStore();
    assertThatThrownBy(one::claim).hasMessageContaining("lacks the root key");
  }
}
