package io.countersign.coordinator.internal.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.assessment.internal.findings.AuthorityFindings;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A certificate is a text here. One that has "2021" dates the keys otherwise than the record. */
class OpenPgpStoreTest {
  private static final String ADMIN = TestRing.REQUESTER;
  private static final String USER = TestRing.VISITOR;
  private static final Instant END = Instant.parse("2030-01-31T00:00:00Z");

  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final List<String> logged = new ArrayList<>();
  private OpenPgpStore store;

  @BeforeEach
  void importKey(@TempDir Path folder) {
    TestPeople people = new TestPeople(made);
    List<String> agents = ring.record().agents().stream().map(RingRecord.AgentEntry::name).toList();
    people.take(
        ring, FurtherKey.plain(made, "old").addedTo(made, ring, agents, made.identity(ADMIN)));
    people.take(
        ring,
        RingChange.of(ring)
            .policy(policy -> policy.with(new AccessPolicy.Requester(USER, "", List.of("old")))));
    store =
        new OpenPgpStore(
            new FileCaStorage(folder),
            ring,
            (key, bytes, who) -> logged.add(key.name() + " " + who));
  }

  private Map<String, OpenPgpStore.Entry> read(Octets bytes) {
    String text = new String(bytes.toByteArray(), StandardCharsets.UTF_8);
    Map<String, OpenPgpStore.Entry> all = new HashMap<>();
    for (Ring.KeySet key : ring.keys()) {
      long created = text.contains(key.name() + " 2021") ? 2021 : ring.added(key).getEpochSecond();
      if (text.contains(key.name())) {
        all.put(
            OpenPgpStore.nameOf(key.verificationKey()),
            new OpenPgpStore.Entry(
                1,
                bytes,
                key.name(),
                "old",
                created,
                END.getEpochSecond(),
                text.contains("revoked")));
      }
    }
    return all;
  }

  private OpenPgpStore.Entry put(String requester, String key, String text, boolean replace)
      throws IOException {
    return store.put(
        this::read, ring.key(key).orElseThrow(), TestMandates.content(text), requester, replace);
  }

  @Test
  void onlyAnAdministratorDatesAKeyAndOnlyAnImportedOne() throws IOException {
    assertThatThrownBy(() -> put(USER, "old", "old 2021", false)).hasMessageContaining("key swa");
    assertThatThrownBy(() -> put(USER, "main", "main", false)).hasMessageContaining("use key main");
    assertThatThrownBy(() -> put(ADMIN, "main", "main 2021", true))
        .hasMessageContaining("fingerprint");
    assertThatThrownBy(() -> put(ADMIN, "old", "main", false))
        .hasMessageContaining("has not signed");
    put(USER, "old", "old", false);
    assertThatThrownBy(() -> put(ADMIN, "old", "old 2021", false))
        .hasMessageContaining("fingerprint");
    assertThatThrownBy(() -> put(USER, "old", "old", true)).hasMessageContaining("key swa");
    assertThat(put(ADMIN, "old", "old 2021", true).created()).isEqualTo(2021);
    put(ADMIN, "old", "old 2021", true);
    assertThat(logged).containsExactly("old " + USER, "old " + ADMIN);
  }

  @Test
  void anExpiryIsReportedForTheSubkeyTooUntilARevocationThatNoOlderCopyUndoes() throws IOException {
    put(ADMIN, "old", "old 2021, main", false);
    assertThat(findings(61)).isEmpty();
    assertThat(findings(59)).containsExactly("advice", "advice");
    assertThat(findings(0)).containsExactly("needs-step", "needs-step");

    put(USER, "old", "revoked", false);
    put(USER, "old", "old 2021, main", false);
    assertThatThrownBy(() -> put(ADMIN, "old", "old 2021, main", true))
        .hasMessageContaining("lacks the revocation");
    assertThat(findings(0)).isEmpty();
    assertThat(put(ADMIN, "old", "old 2021, revoked", true).revoked()).isTrue();
  }

  private List<String> findings(int daysLeft) throws IOException {
    return AuthorityFindings.of(
            AuthorityFacts.NONE.withOpenPgp(Observed.of(store.keys())),
            END.minus(Duration.ofDays(daysLeft)))
        .stream()
        .map(one -> one.state().label())
        .toList();
  }
}
