package io.countersign.deploy.cli.internal.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.InboxListing;
import io.countersign.admin.internal.approving.unlock.Unlocking;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.admin.internal.session.Session;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardLocation;
import io.countersign.client.Outcome;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.LockState;
import io.countersign.sheets.internal.documents.Reviewer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ada decides once on a refresh and its unlock request, whose requester may lie. */
class ChangeUnlocksIT {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  private final Ring ring = MADE.freshRing();
  private final List<RequestView> listed = new ArrayList<>();

  @Test
  void oneApprovalCoversOnlyTheUnlockForThisRecord(@TempDir Path home) throws Exception {
    DurableFiles.create(home.resolve("pin"), "correct horse".getBytes(StandardCharsets.UTF_8));
    try (ApproverCard card =
            CardLocation.of(home.resolve("ada.card")).create("ada", "correct horse".toCharArray());
        FakeCoordinator server =
            new FakeCoordinator(MADE.tls(TestRing.COORDINATOR), records(card))) {
      Octets input =
          Octets.of(TestPeople.draft(ring, RingChange.of(ring).refresh("main")).octets());
      SignedRequest change = MADE.adminRequest(input.toByteArray(), Instant.now());
      offer(server, change, input);
      String bound = unlock(server, change, AdvanceUnlock.hashOf(input));
      String arming = unlock(server, change, "");
      String foreign = unlock(server, change, "ab".repeat(32));
      server.put("/v1/inbox/delegations", new DelegationView.Listing(List.of()));
      server.put("/v1/inbox/pauses", Map.of("pauses", List.of()));
      ConnectionFile file = connection(server);
      Files.writeString(home.resolve("connection"), file.text());
      Approver ada =
          Approver.over(new CardConnection(file, home.resolve("records"), card, text -> {}), card);

      assertThat(String.join("\n", InboxListing.fetch(ada, false, Listener.SILENT).lines()))
          .contains(change.id().hex())
          .doesNotContain(bound, arming, foreign);
      String[] words = {
        "approve",
        change.id().hex(),
        "--yes",
        "--home=" + home,
        "--connection=" + home.resolve("connection"),
        "--card=" + home.resolve("ada.card"),
        "--pin-file=" + home.resolve("pin")
      };
      assertThat(CountersignCommand.commandLine(words).execute(words)).isZero();

      assertThat(
              server.posted.stream()
                  .map(text -> SignedApproval.again(text).approval().request())
                  .distinct())
          .containsExactly(bound, change.id().hex());
    }
  }

  @Test
  void unlockingAsksForSharesThatAreOpenOnlyForAResharing(@TempDir Path home) throws Exception {
    ApproverCard card =
        CardLocation.of(home.resolve("ada.card")).create("ada", "correct horse".toCharArray());
    try (FakeCoordinator server =
            new FakeCoordinator(MADE.tls(TestRing.COORDINATOR), records(card));
        Session session =
            Session.of(new Proposer(connection(server), home, () -> card), Listener.SILENT)) {
      server.put(
          "/v1/locks",
          new LocksView(
              List.of(
                  share("device-1", LockState.HELD),
                  share("device-2", LockState.ARMED),
                  share("device-3", LockState.HELD))));
      RequestView waiting =
          ReleaseSheetIT.view(
              MADE.adminRequest(new byte[1], Instant.now()), RequestView.COLLECTING);
      server.put("/v1/requests", Map.of("requests", List.of()));
      server.put("/v1/requests/" + waiting.id(), waiting);
      server.put("/v1", waiting); // The server answers a POST from the parent path.

      Unlocking.Result result = new Unlocking(session, "main").run("", Duration.ZERO);

      assertThat(result.outcome()).isEqualTo(Outcome.PENDING);
      assertThat(server.bodies).hasSize(1);
      assertThat(Octets.of(server.bodies.get(0).path("content").binaryValue()))
          .isEqualTo(UnlockDocument.of(ring, "main", List.of("device-1", "device-3"), "").encode());
    }
  }

  @Test
  void unlockingDoesNotAskAgainWhenItsRequestCompletesMeanwhile(@TempDir Path home)
      throws Exception {
    ApproverCard card =
        CardLocation.of(home.resolve("ada.card")).create("ada", "correct horse".toCharArray());
    try (FakeCoordinator server =
            new FakeCoordinator(MADE.tls(TestRing.COORDINATOR), records(card));
        Session session =
            Session.of(new Proposer(connection(server), home, () -> card), Listener.SILENT)) {
      SignedRequest signed =
          TestPurposes.request(
              MADE, "main", UnlockDocument.PURPOSE, "unlock-main", new byte[1], Instant.now());
      RequestView completed = ReleaseSheetIT.view(signed, RequestView.COMPLETED);
      var listings = new ArrayDeque<>(List.of(ReleaseSheetIT.view(signed, RequestView.COLLECTING)));
      var stale =
          new LocksView.Share(
              "main", "device-1", LockState.LOCKED, 2, List.of("bob", "cy"), "earlier cards");
      server.put("/v1/locks", new LocksView(List.of(stale)));
      server.put("/v1/requests/" + completed.id(), completed);
      server.put("/v1", completed);
      server.beforeAnswer =
          target -> {
            if (target.equals("/v1/requests")) {
              RequestView now = listings.isEmpty() ? completed : listings.remove();
              server.put(target, Map.of("requests", List.of(now)));
            } else if (target.startsWith("/v1/requests?after=")) {
              server.put("/v1/requests", Map.of("requests", List.of()));
            } else if (target.startsWith("/v1/requests/")) {
              server.put("/v1/locks", new LocksView(List.of(share("device-1", LockState.ARMED))));
            }
          };

      Unlocking.Result result = new Unlocking(session, "main").run("", Duration.ofSeconds(30));

      assertThat(server.bodies).isEmpty();
      assertThat(result.outcome()).isEqualTo(Outcome.DONE);
    }
  }

  private static LocksView.Share share(String device, String state) {
    return new LocksView.Share("main", device, state, 2, List.of("ada", "bob", "cy"), "");
  }

  private ConnectionFile connection(FakeCoordinator server) {
    return ConnectionFile.of(
        ring, List.of(new ClientConfig.Coordinator(TestRing.COORDINATOR, server.api())));
  }

  @Test
  void theSheetOfAnUnlockNamesTheLongestOpening() {
    TestPeople people = new TestPeople(MADE);
    RingChange change = people.handOver(ring, "ada", "bob", "cy");
    change.custody(all -> all.withUnlock("main", Custody.Storage.REQUEST));
    people.take(ring, change);
    assertThat(unlockSheet()).contains("at most an hour.");

    people.upgrade(ring, 6);
    assertThat(unlockSheet()).contains("three days");
  }

  private String unlockSheet() {
    Octets content = UnlockDocument.of(ring, "main", DEVICES, "ab".repeat(32)).encode();
    SignedRequest signed =
        TestPurposes.request(
            MADE, "main", UnlockDocument.PURPOSE, "unlock", content.toByteArray(), Instant.now());
    return String.join(
            " ", Reviewer.review(ring, signed.request(), content, /* full= */ true).lines())
        .replaceAll("[\\s|]+", " ");
  }

  private List<String> records(ApproverCard card) {
    TestPeople people = new TestPeople(MADE);
    EnrolmentFile enrolment = EnrolmentFile.signedBy(card, List.of(), Instant.now());
    RingChange change = people.handOver(ring, "bob", "cy");
    long end = Instant.now().plus(Duration.ofDays(100)).getEpochSecond();
    for (String device : DEVICES) {
      change.put(
          new RingRecord.AgentEntry(
              "ada",
              device,
              "",
              enrolment.enrolment().userKey(),
              end,
              false,
              List.of(RingRecord.SWA, "main")));
    }
    change.policy(policy -> policy.with(new AccessPolicy.Person("ada", "", "", enrolment.jws())));
    change.custody(all -> all.withUnlock("main", Custody.Storage.ARMING));
    return List.of(MADE.text(), people.take(ring, change), people.upgrade(ring, 6));
  }

  private String unlock(FakeCoordinator server, SignedRequest change, String order) {
    Octets content = UnlockDocument.of(ring, "main", DEVICES, order).encode();
    String name = AdvanceUnlock.name(ring.sequence() + 1, change.request().digest());
    SignedRequest signed =
        TestPurposes.request(
            MADE, "main", UnlockDocument.PURPOSE, name, content.toByteArray(), Instant.now());
    offer(server, signed, content);
    return signed.id().hex();
  }

  private void offer(FakeCoordinator server, SignedRequest signed, Octets content) {
    RequestView view = ReleaseSheetIT.view(signed, RequestView.COLLECTING);
    listed.add(view);
    server.put("/v1/inbox", Map.of("requests", listed));
    server.put(
        "/v1/inbox/" + view.id(),
        Map.of("view", view, "request", signed.jws().text(), "content", true, "chains", Map.of()));
    server.answers.put("/v1/inbox/" + view.id() + "/content", content.toByteArray());
  }
}
