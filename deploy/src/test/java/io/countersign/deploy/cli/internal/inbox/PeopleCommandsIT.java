package io.countersign.deploy.cli.internal.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.ceremony.TestRing;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.deploy.local.JavaCommand;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The approvers' commands against a real coordinator in its own process. No other node runs, so
 * requests keep waiting for these approvers and for the devices.
 */
class PeopleCommandsIT {
  private static final Duration START = Duration.ofSeconds(120);

  @TempDir private static Path home = Path.of("");
  private static RingFolder ring = RingFolder.of(home, "people");
  private static List<Process> running = List.of();
  private static int submitted;

  @TempDir private Path folder = Path.of("");

  @BeforeAll
  static void startACoordinator() throws Exception {
    RingPlan plan =
        new RingPlan("people", 2048, new Threshold(2, 2), RingPlan.Guarding.NONE, false);
    ring = TestRing.make(home, plan);
    Files.createDirectories(ring.coordinators().get(0).run());
    start();
  }

  private static void start() throws Exception {
    running = List.of(new JavaCommand(true).start(ring.coordinators().get(0)));
    long end = System.nanoTime() + START.toNanos();
    while (!answers()) {
      assertThat(System.nanoTime()).as("the coordinator answers in time").isLessThan(end);
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  private static boolean answers() throws InterruptedException {
    try (Session session = Session.open(ring)) {
      session.api().status();
      return true;
    } catch (ApiException notYet) {
      return false;
    }
  }

  @AfterAll
  static void end() throws InterruptedException {
    for (Process process : running) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void readsAndDecides() throws Exception {
    String id = submit("A charter party.");
    Path read = folder.resolve("read.txt");

    assertThat(as("ada", "inbox")).isZero();
    assertThat(as("ada", "inbox", id, "--output", read.toString())).isZero();
    assertThat(read).hasContent("A charter party.");
    assertThat(as("ada", "approve", "--yes", id)).isZero();
    assertThat(as("ada", "approve", "--yes", id)).isZero();
    assertThat(as("alan", "approve", "--yes", id, "--document", read.toString())).isZero();
    assertThat(as("anna", "refuse", id, "--reason", "wrong draft")).isZero();
    assertThat(view(id).people().approved()).containsExactly("ada", "alan");

    assertThat(as("ada", "request", "withdraw", id, "--format", "json")).isZero();

    assertThat(view(id).people().approved()).containsExactly("alan");
    assertThat(view(id).people().declined())
        .containsExactly(new RequestView.DeclinedView("anna", "amber", true, "wrong draft"));
    assertThat(as("anna", "approve", "--yes", id)).isEqualTo(3);
    assertThat(as("ada", "request", "withdraw", id)).isEqualTo(3);
  }

  @Test
  void approvesAgainRightAfterWithdrawing() throws Exception {
    String id = submit("A second thought.");
    assertThat(as("ada", "approve", "--yes", id)).isZero();

    assertThat(as("ada", "request", "withdraw", id)).isZero();
    assertThat(as("ada", "approve", "--yes", id)).isZero();

    assertThat(view(id).people().approved()).containsExactly("ada");
  }

  @Test
  void signsNothingForAnotherDocument() throws Exception {
    String id = submit("Pay one.");
    Path other = Files.writeString(folder.resolve("other"), "Pay two.");

    assertThat(as("ada", "approve", "--yes", id, "--document", other.toString())).isEqualTo(6);
    assertThat(view(id).people().approved()).isEmpty();
  }

  @Test
  void wantsAPersonsOwnCopyOfWhatWasTooLongToBeEnclosed() throws Exception {
    byte[] large = new byte[2 * 1024 * 1024];
    String id = submit(large);
    Path own = Files.write(folder.resolve("image"), large);

    assertThat(as("ada", "approve", "--yes", id)).isEqualTo(1);
    assertThat(as("ada", "inbox", id, "--output", folder.resolve("x").toString())).isEqualTo(2);
    assertThat(as("ada", "approve", "--yes", id, "--document", own.toString())).isZero();
    assertThat(view(id).people().approved()).containsExactly("ada");
  }

  @Test
  void approvesByDigestOnlyWhatHasNoDocument() throws Exception {
    Octets digest = Octets.of(new byte[] {1}).sha256();
    String id = submit(Document.ofDigest(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, digest));
    String enclosed = submit(new byte[] {1});

    assertThat(as("ada", "approve", "--yes", enclosed, "--digest", digest.hex())).isEqualTo(1);
    assertThat(as("ada", "approve", "--yes", id, "--digest", digest.hex().substring(0, 32)))
        .isEqualTo(6);
    assertThat(view(id).people().approved()).isEmpty();
    assertThat(as("ada", "approve", "--yes", id, "--digest", digest.hex().toUpperCase(Locale.ROOT)))
        .isZero();
    assertThat(view(id).people().approved()).containsExactly("ada");
  }

  @Test
  void saysWhatIsWrongWithACard() throws Exception {
    String id = submit("A bill of lading.");
    Path pin = Files.writeString(folder.resolve("pin"), "00000000");
    Files.setPosixFilePermissions(
        pin, java.nio.file.attribute.PosixFilePermissions.fromString("rw-------"));

    assertThat(run("approve", id)).as("no card").isEqualTo(1);
    assertThat(as("ada", "approve", "--yes", id, "--pin-file", pin.toString())).isEqualTo(1);
    assertThat(as("ada", "approve", "--yes", id, "--agent", "nobody")).isEqualTo(3);
    assertThat(run("inbox", "--non-interactive", "--card", card("ada"))).as("no PIN").isEqualTo(1);
    assertThat(view(id).people().approved()).isEmpty();
  }

  @Test
  void knowsARequestByItsIdOrAPrefix() throws Exception {
    String id = submit("A receipt.");

    String prefix = id.substring(0, 16);

    assertThat(as("ada", "inbox", prefix)).isZero();
    assertThat(as("ada", "approve", "--yes", prefix.toUpperCase(Locale.ROOT))).isZero();
    assertThat(as("alan", "approve", "--yes", prefix)).isZero();
    assertThat(as("alan", "request", "withdraw", prefix)).isZero();
    assertThat(as("anna", "refuse", prefix, "--reason", "no")).isZero();
    assertThat(view(id).people().approved()).containsExactly("ada");
    assertThat(run("request", "watch", prefix, "--wait", "1s")).isEqualTo(4);
    assertThat(as("ada", "approve", "--yes", "../status")).isEqualTo(1);
    assertThat(as("ada", "approve", "--yes", "0".repeat(16))).isEqualTo(2);
    assertThat(as("ada", "approve", "--yes", "0".repeat(64))).isEqualTo(2);
    assertThat(as("ada", "refuse", id, "--reason", "a\u001b[2J")).isEqualTo(1);
  }

  @Test
  void downloadsNothingOfARequestThatIsNotSigned() throws Exception {
    String prefix = submit("A deed.").substring(0, 12);
    Path other = Files.writeString(folder.resolve("other"), "Another deed.");
    String output = folder.resolve("deed.sig").toString();

    assertThat(run("request", "download", prefix, "-o", output)).as("no device runs").isEqualTo(5);
    assertThat(run("request", "download", prefix, "--document", other.toString())).isEqualTo(6);
    assertThat(run("request", "cancel", prefix)).isZero();
    assertThat(run("request", "download", prefix, "-o", output)).isEqualTo(3);
    assertThat(folder).isDirectoryNotContaining("glob:**.sig");
  }

  @Test
  @Tag("slow")
  void findsEveryDecisionAgainAfterTheCoordinatorDied() throws Exception {
    String id = submit("A will.");
    assertThat(as("ada", "approve", "--yes", id)).isZero();
    assertThat(as("anna", "refuse", id, "--reason", "wrong heir")).isZero();

    end();
    assertThat(run("request", "watch", id, "--wait", "1")).as("nobody answers").isEqualTo(2);
    start();

    assertThat(view(id).people().approved()).containsExactly("ada");
    assertThat(view(id).people().declined()).hasSize(1);
  }

  @Test
  void signResumesWhenItsPendingFileIsNamedToo() throws Exception {
    String deed = Files.writeString(folder.resolve("deed"), "A deed.").toString();
    String pending = deed + ".jws.pending";
    int waiting = run("sign", deed, "--as", "jws", "--wait", "0");
    assertThat(waiting).isIn(4, 5);
    String request = Files.readString(Path.of(pending));

    assertThat(run("sign", deed, pending, "--as", "jws", "--wait", "0")).isIn(4, 5);
    assertThat(Path.of(pending)).hasContent(request);
  }

  @Test
  void watchesUntilTheWaitIsOver() throws Exception {
    String id = submit("A lease.");

    assertThat(run("request", "watch", id, "--wait", "1")).isEqualTo(4);
    assertThat(as("ada", "request", "watch", "--wait", "1", "--format", "json")).isEqualTo(4);
    assertThat(run("request", "watch", "0".repeat(64))).isEqualTo(2);
  }

  private static String submit(String document) throws Exception {
    return submit(document.getBytes(StandardCharsets.UTF_8));
  }

  private static String submit(byte[] octets) throws Exception {
    return submit(Document.read(new ByteArrayInputStream(octets), List.of("SHA-256")));
  }

  private static String submit(Document document) throws Exception {
    SignatureAlgorithm algorithm = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
    try (Session session = Session.open(ring)) {
      SignedRequest request =
          session
              .requests()
              .of(
                  RequestSpecs.of(
                      document, "document-" + ++submitted, session.key("main"), algorithm, "any"));
      return session.api().submit(request.jws().text(), document.content().orElse(null)).id();
    }
  }

  private static RequestView view(String id) throws InterruptedException {
    try (Session session = Session.open(ring)) {
      return session.api().show(id, Duration.ZERO);
    }
  }

  private static String card(String agent) {
    return ring.node("agents-amber").keys().resolve(agent + ".p12").toString();
  }

  private static int as(String agent, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--card", card(agent)));
    if (!all.contains("--pin-file")) {
      all.addAll(List.of("--pin-file", card(agent).replace(".p12", ".pin")));
    }
    return run(all.toArray(String[]::new));
  }

  private static int run(String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--home", home.toString(), "--ring", "people"));
    String[] line = all.toArray(String[]::new);
    return CountersignCommand.commandLine(line).execute(line);
  }
}
