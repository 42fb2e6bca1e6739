package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.changes.UnfinishedChange;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.admin.internal.hosts.MachineOffer;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.formats.KeyFacts;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.device.internal.log.CertificateCopies;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.CopyComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Everything that release 0.5.0 added to the stored formats opens with this build, and its honest
 * requests pass today's checks. {@code deploy/acceptance/release/freeze-0.5.0.sh} had the release
 * write the samples. The step {@code stored/release-0.5.0} opens those that need a running ring.
 *
 * <pre>
 * Format                                   Sample                      Test
 * Ring file 4, plan 3, EdDSA record 0      ring.conf, ceremonies/      theCeremonies...
 * Record 5, state with offsets             team.state                  theState...
 * Upgrade's record, mark for subjects      the ring local              anUpgradedRing...
 * Request 3, batch 2, pending subjects     waiting/                    aWaitingRequest...
 * Evidence in each signature format        signed/                     aSignature...
 * Evidence of a grant and of rebuilders    granted.asc, rebuilt.sig    evidenceMeets...
 * Note of an unfinished change             local's unfinished/         anUnfinishedChange...
 * A device's copies of certificates        ca-copies/                  aDevice...
 * Offers of machines                       fra.validator, .rebuilder   aSiteOffers...
 * Requests to rebuild and to join          *.rebuild, lis.join         aHosts...
 * A card's proposal                        connections/                aCard...
 * Request with loseKeys                    losing.jws                  aRequest...
 * rebuilder.conf, rule with rebuilt        quay, dock                  the step
 * Receipts, OpenPGP certificates           journal/ca                  the step
 * </pre>
 */
class Version050SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;
  private static Ring ring;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.5.0", "team", folder);
    ring = samples.ring();
  }

  @AfterAll
  static void close() {
    samples.close();
  }

  @Test
  void theCeremoniesWithoutADealerVerify() throws IOException {
    Path transcript =
        list(samples.home().resolve("ceremonies"), "team-.*").get(0).resolve("transcript");

    assertThat(run(samples.home(), "ring", "ceremony", "verify", transcript)).isZero();
    assertThat(Plan.read(Files.readAllLines(transcript).get(0).getBytes(UTF_8)).v()).isEqualTo(3);
    assertThat(PlanFile.read(samples.file("ring.conf"), samples.clock()).v())
        .isEqualTo(Plan.NEW_RING);
    assertThat(PlanFile.read(samples.file("sites.conf"), samples.clock()).v())
        .isEqualTo(Plan.NEW_RING);
  }

  @Test
  void theStateSaysWhichKeyHasOffsets() throws IOException {
    Ring pinned = RingState.decodeTrusted(samples.bytes("team.state"));

    assertThat(pinned.keys())
        .filteredOn(key ->
            key.families().values().stream().anyMatch(one -> KeyEpochs.usesOffsets(pinned, one)))
        .map(Ring.KeySet::name)
        .containsExactly("main");
    assertThat(RingState.encode(ring)).isEqualTo(samples.bytes("team.state"));
  }

  @Test
  void anUpgradedRingOpens() throws IOException {
    assertThat(ringOf("local", "coordinator").formatVersion()).isEqualTo(5);
  }

  @Test
  void aCardHasProposedAChange() throws IOException {
    Ring local = ringOf("local", "coordinator");
    Path requests =
        samples.home().resolve("connections/" + local.genesis().hex() + "/proposer-cy/requests");

    SignedRequest asked =
        SignedRequest.verified(Files.readString(list(requests, ".*\\.jws").get(0)).strip(), local);

    assertThat(asked.id().hex()).isEqualTo(samples.text("proposed.id"));
    assertThat(asked.request().requester()).isEqualTo("cy");
  }

  @Test
  void aRequestAcceptsLosingAKey() throws IOException {
    SignedRequest asked =
        SignedRequest.verified(samples.text("losing.jws"), ringOf("local", "coordinator"));

    assertThat(asked.request().loseKeys()).isEqualTo("main");
  }

  static Stream<String> cases() throws IOException {
    return list(samples.file("signed"), ".*").stream().map(path -> path.getFileName().toString());
  }

  /** A single plain signature has no pending file. */
  static Stream<String> pendingCases() throws IOException {
    return cases().filter(name -> !name.endsWith("-raw"));
  }

  @ParameterizedTest
  @MethodSource("pendingCases")
  void aWaitingRequestMatchesItsFilesAndNoOther(String name) throws IOException {
    Path file = list(samples.file("waiting/" + name), ".*\\.pending").get(0);
    PendingFile pending = PendingFile.read(file).orElseThrow();
    SignedRequest asked =
        pending.verifiedRequest(ring, "operator", "people-" + name.split("-", 2)[0], file);
    List<ToBeSigned> items = pending.items().stream().map(Prepared::toBeSigned).toList();
    List<Path> inputs = inputs(name);

    assertThat(items).hasSameSizeAs(inputs);
    if (items.size() == 1) {
      assertMatches(asked.request(), items.get(0).content(), inputs.get(0));
      return;
    }
    Batch batch = Batch.of(items.stream().map(Version050SamplesIT::entry).toList());
    List<SigningRequest> entries = Mandate.of(asked, batch.encode()).entries();
    for (int slot = 0; slot < inputs.size(); slot++) {
      assertMatches(entries.get(slot), batch.entries().get(slot).enclosed(), inputs.get(slot));
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aSignatureVerifiesWithItsEvidence(String name) throws IOException {
    for (Path input : inputs(name)) {
      Path output =
          list(samples.file("signed/" + name), input.getFileName() + ".*(?<!evidence)").get(0);
      List<Object> words =
          new ArrayList<>(List.of("verify", output, "--evidence", evidence(output), "--ring=team"));
      words.add("--require=key=" + name.split("-", 2)[0]);
      if (!output.endsWith(input.getFileName())) {
        words.add(1, input);
      }
      if (name.endsWith("sshsig")) {
        words.add("--namespace=git");
      }

      assertThat(run(samples.home(), words.toArray())).as("%s", words).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "team, dist/b.txt, granted.asc, refusals=0, people-ed",
    "team, rebuilt, rebuilt.sig, rebuilders=2, built",
    "local, early, early.sig, in-person=ada, main"
  })
  void evidenceMeetsItsDemand(
      String name, String document, String signature, String demand, String key) {
    Path file = samples.file(signature);

    assertThat(
            run(
                samples.home(),
                "verify",
                samples.file(document),
                file,
                "--evidence=" + evidence(file),
                "--ring=" + name,
                "--require=key=" + key,
                "--require=" + demand))
        .isZero();
  }

  @Test
  void anUnfinishedChangeNamesItsCommand() throws IOException {
    Path note = list(samples.home().resolve("rings/local/unfinished"), ".*\\.json").get(0);

    assertThat(
            Json.readIgnoringUnknown("note", Files.readAllBytes(note), UnfinishedChange.class)
                .command()
                .words())
        .contains("backup", "amber");
  }

  @Test
  void aDeviceHasItsCopyOfTheRootCertificate() {
    CertificateCopies copies =
        new CertificateCopies(ring, Optional.of(samples.node("amber/" + CertificateCopies.FOLDER)));

    assertThat(
            copies
                .read(new CopyMessage.AskCopies(1, "ca", 0, /* namesOnly= */ true))
                .lines()
                .toByteArray())
        .isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"VALIDATOR, fra.validator, fra-acme-1", "REBUILDER, fra.rebuilder, fra-build-1"})
  void aSiteOffersItsMachines(MachineOffer.Duty duty, String file, String first)
      throws IOException {
    assertThat(MachineOffer.read(duty, samples.file(file), ringOf("sites", "fra")).cards())
        .map(card -> card.name())
        .startsWith(first);
  }

  @Test
  void aHostsRequestsHaveTheirNodes() throws IOException {
    assertThat(
            RebuildRequest.read(samples.file("ams-pulse.rebuild"), ringOf("sites", "fra")).nodes())
        .map(node -> node.name())
        .contains("ams2", "ams2-pulse");
    assertThat(DeviceRequest.read(samples.file("lis.join")).nodes())
        .map(node -> node.name())
        .containsExactlyInAnyOrder("lis", "lis-pulse", "lis-approvers");
  }

  private static void assertMatches(SigningRequest request, Optional<Octets> content, Path copy)
      throws IOException {
    var key = KeyFacts.of(ring, ring.key(request.key()).orElseThrow(), Optional.empty());
    CopyComparison found = CopyComparison.of(request, key, content, copy, "Widget"::equals);

    assertThat(found.verdict()).as("%s", found).isEqualTo(CopyComparison.Verdict.MATCHES);
    assertThat(CopyComparison.of(request, key, content, samples.file("early")).verdict())
        .isNotEqualTo(CopyComparison.Verdict.MATCHES);
  }

  /** Returns the entry that the release made of an item. */
  private static Batch.Entry entry(ToBeSigned item) {
    return new Batch.Entry(
        item.subject()
            .filter(file -> file.format().equals("rpm"))
            .map(file -> file.name())
            .orElse(item.name()),
        item.purpose(),
        item.algorithm().label(),
        item.size(),
        item.digest().hex(),
        item.purpose().equals("document") ? Octets.EMPTY : item.content().orElseThrow(),
        item.subject().orElse(null));
  }

  private static String evidence(Path signature) {
    return signature.toString().replaceFirst("\\.sig$", "") + ".evidence";
  }

  private static List<Path> inputs(String name) throws IOException {
    List<Path> inputs =
        Stream.of(samples.text("signed/" + name + "/command").split(" ", -1))
            .filter(word -> word.startsWith("dist/"))
            .map(samples::file)
            .toList();
    assertThat(inputs).isNotEmpty();
    return inputs;
  }

  private static Ring ringOf(String name, String node) throws IOException {
    Path config = samples.home().resolve("rings/" + name + "/nodes/" + node + "/node.conf");
    try (NodeKeys keys = NodeKeys.open(NodeConfigReader.read(config), samples.clock())) {
      return keys.ring();
    }
  }
}
