package io.countersign.deploy.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.AdministratorClient;
import io.countersign.admin.ApproverClient;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Session;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardLocation;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.ceremony.TestRingOfPeople;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.sheets.internal.evidence.EvidenceText;
import io.countersign.sheets.internal.evidence.EvidenceView;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's program and the rest of the administrator's client, on a ring of people whose admin
 * key is locked. Two devices and the coordinator run as processes.
 */
@Tag("slow")
class AddPersonAndSignIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration WAIT = Duration.ofSeconds(1);
  private static final List<Process> NODES = new ArrayList<>();
  private static final List<ApproverClient> PEOPLE = new ArrayList<>();
  private static final String PIN = "a long test PIN";

  @TempDir private static Path home = Path.of("");
  private static RingFolder ring = RingFolder.of(home, "team");

  private final AdministratorClient admin = AdministratorClient.of(ring.path(), Listener.SILENT);

  @BeforeAll
  static void startARing() throws Exception {
    ring =
        TestRingOfPeople.make(
            home,
            new RingPlan("team", 2048, new Threshold(2, 2)),
            List.of(newCard("ada"), newCard("bo"), newCard("cy"), newCard("dee")));
    for (String name : ring.nodeNames()) {
      Files.createDirectories(ring.node(name).run());
      NODES.add(new JavaCommand(true).start(ring.node(name)));
    }
    try (Session session = Session.open(ring)) {
      Files.writeString(
          home.resolve("connection"),
          ConnectionFile.of(session.ring(), session.config().coordinators()).text());
      assertThat(Deadline.after(LIMIT).await(WAIT, () -> isUp(session)))
          .as("the ring is up")
          .isTrue();
    }
    for (String name : List.of("ada", "bo")) {
      PEOPLE.add(
          ApproverClient.open(
              path(name + ".card"),
              PIN.toCharArray(),
              home.resolve("connection"),
              home.resolve(name),
              Listener.SILENT));
    }
  }

  private static boolean isUp(Session session) throws InterruptedException {
    try {
      return session.api().status().devices().stream().allMatch(one -> one.state().equals("up"));
    } catch (ApiException notYet) {
      return false;
    }
  }

  @AfterAll
  static void end() throws InterruptedException {
    PEOPLE.forEach(ApproverClient::close);
    for (Process node : NODES) {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void theProgramAddsAPersonAndSigns(@TempDir Path classes) throws Exception {

    String words = newCard("zoe").words();
    Path file = Files.writeString(home.resolve("contract"), "A charter party.");
    String[] arguments = {
      ring.path().toString(),
      path("connection"),
      path("ada.card"),
      path("bo.card"),
      path("zoe.enrol"),
      words,
      file.toString()
    };

    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-d",
                    classes.toString(),
                    "docs/examples/AddPersonAndSign.java"))
        .isZero();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
      loader
          .loadClass("AddPersonAndSign")
          .getMethod("main", String[].class)
          .invoke(null, (Object) arguments);
    }

    assertThat(current().registrations("zoe")).hasSize(2);
    Signature check = Signature.getInstance("SHA256withRSA");
    check.initVerify(current().key("main").orElseThrow().publicKey());
    check.update(Files.readAllBytes(file));
    assertThat(check.verify(Files.readAllBytes(home.resolve("contract.sig")))).isTrue();
  }

  @Test
  void replacesACardAndRevokesItsOwner() throws Exception {
    EnrolmentFile card = newCard("cy");
    approved(() -> admin.replaceCard(home.resolve("cy.enrol"), card.words(), WAIT));
    assertThat(current().agent("cy").orElseThrow().userKey())
        .isEqualTo(card.enrolment().publicKey());

    long record = approved(() -> admin.revoke("cy", WAIT)).record();
    assertThat(current().agent("cy").orElseThrow().revoked()).isTrue();
    assertThat(admin.revoke("cy", WAIT).record()).isEqualTo(record);
  }

  @Test
  void theEvidenceHasTheNoteAndTheComments() throws Exception {
    String file = Files.writeString(home.resolve("release"), "A release.").toString();
    assertThat(sign(file, "--wait=0", "--note=Fixes\n\"42\"")).isEqualTo(4);
    String id = PEOPLE.get(0).waiting().get(0);
    assertThat(sign(file, "--wait=0", "--note=Fixes \"42\"")).isEqualTo(4);
    for (ApproverClient person : PEOPLE) {
      person.approve(person.read(id), "Read by " + person.name());
    }
    assertThat(sign(file, "--wait=2m", "--evidence")).isZero();

    EvidenceReport report =
        EvidenceCheck.report(
            EvidenceFile.parse(Files.readAllBytes(Path.of(file + ".evidence"))),
            current().genesis());
    assertThat(EvidenceText.lines(report))
        .containsOnlyOnce(
            "note from " + report.findings().request().requester() + ": \"Fixes \\\"42\\\"\"",
            "comment from ada: \"Read by ada\"",
            "comment from bo: \"Read by bo\"");
    assertThat(Json.write(EvidenceView.of(report)))
        .asString(StandardCharsets.UTF_8)
        .contains("\"note\":\"Fixes ", "\"comments\":{\"bo\":\"Read by bo\"}");
  }

  private static int sign(String file, String wait, String option) {
    return CountersignCommand.commandLine("sign", file)
        .execute("sign", file, wait, option, "--home=" + home, "--ring=team");
  }

  @Test
  void takesABackup(@TempDir Path usb) throws Exception {
    AdministratorClient.Result taken =
        approved(() -> admin.backUp(List.of("amber"), List.of("ada", "bo"), 2, usb, WAIT));

    assertThat(taken.files()).hasSize(1);
    assertThat(taken.files().get(0)).hasParent(usb).isNotEmptyFile();
  }

  @Test
  void resumesAChangeOfQuorum() throws Exception {
    String id =
        admin
            .withNote("Audit")
            .setQuorum("main", 3, List.of("amber"), Duration.ZERO)
            .request()
            .orElseThrow();

    assertThat(admin.setQuorum("main", 3, List.of("amber"), Duration.ZERO).request()).contains(id);
    approved(() -> admin.setQuorum("main", 3, List.of("amber"), WAIT));
    assertThat(current().settings("main").quorums()).containsEntry("amber", 3);
    approved(() -> admin.setQuorum("main", 2, List.of(), WAIT));
    assertThat(current().settings("main").quorums()).doesNotContainValue(3);
  }

  @Test
  void givesEachFailureAReason() throws Exception {
    newCard("eve");

    fails(
        Reason.REFUSED,
        () ->
            admin.addPerson(home.resolve("eve.enrol"), "other words", List.of(), List.of(), WAIT));
    fails(Reason.LOCAL, () -> admin.replaceCard(home.resolve("missing.enrol"), "", WAIT));
    fails(Reason.REFUSED, () -> admin.setQuorum("main", 1, List.of(), WAIT));
    fails(
        Reason.LOCAL,
        () ->
            admin.backUp(
                List.of("amber"), List.of("ada", path("eve.enrol")), 2, home.resolve("usb"), WAIT));
    fails(Reason.LOCAL, () -> AdministratorClient.of(home, Listener.SILENT));
  }

  private static void fails(Reason reason, Callable<?> call) {
    assertThatThrownBy(call::call)
        .isInstanceOfSatisfying(
            AdminException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  /** Requires that a change waits for people, and repeats it while they approve. */
  private static AdministratorClient.Result approved(Callable<AdministratorClient.Result> call)
      throws Exception {
    AdministratorClient.Result result = call.call();
    assertThat(result.request()).isPresent();
    Deadline deadline = Deadline.after(LIMIT);
    while (result.outcome().isUnfinished() && !deadline.hasPassed()) {
      for (ApproverClient person : PEOPLE) {
        if (result.request().filter(person.waiting()::contains).isPresent()) {
          person.approve(person.read(result.request().orElseThrow()));
        }
      }
      result = call.call();
    }
    assertThat(result.outcome()).isEqualTo(Outcome.DONE);
    return result;
  }

  private static EnrolmentFile newCard(String name) throws IOException {
    Path file = home.resolve(name + ".card");
    Files.deleteIfExists(file);
    Files.writeString(home.resolve(name + ".pin"), PIN);
    try (ApproverCard card = CardLocation.of(file).create(name, PIN.toCharArray())) {
      EnrolmentFile enrolment = EnrolmentFile.signedBy(card, List.of(), Instant.now());
      Files.writeString(home.resolve(name + ".enrol"), enrolment.text());
      return enrolment;
    }
  }

  private static Ring current() throws InterruptedException {
    try (Session session = Session.current(ring, Listener.SILENT)) {
      return session.ring();
    }
  }

  private static String path(String name) {
    return home.resolve(name).toString();
  }
}
