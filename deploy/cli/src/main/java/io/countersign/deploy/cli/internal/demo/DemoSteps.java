package io.countersign.deploy.cli.internal.demo;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Reply;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.Shell;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The demo's steps on a running ring: sign in both modes, kill devices, and verify with OpenSSL.
 */
final class DemoSteps {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Duration PERSON_WAIT = Duration.ofHours(12);
  private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

  /** Number of short waits that give the coordinator time to notice the dead devices. */
  private static final int SHORT_WAITS = 30;

  private static final String KEY = "main";

  private final Session session;
  private final RingFolder ring;
  private final DemoFiles files;
  private final Stages stages;
  private final Ring.KeySet key;
  private final List<String> killed = new ArrayList<>();

  DemoSteps(Session session, RingFolder ring, DemoFiles files, Stages stages) {
    this.stages = stages;
    this.session = session;
    this.ring = ring;
    this.files = files;
    this.key = session.key(KEY);
  }

  void run() throws IOException, InterruptedException {
    stages.begin("== 3. signing " + name() + " in parallel mode: all signers at the same time");
    Octets parallel = signed(sign("parallel", name(), WAIT));
    if (files.type().hasDealer()) {
      signSerially(parallel);
    } else {
      stages.begin("== 4. the devices generated this Ed25519 key together: nobody ever held it");
    }
    write(parallel);
    loseDevices(parallel);
    stages.finish();
    verify(7);
  }

  private void signSerially(Octets parallel) throws IOException, InterruptedException {
    stages.begin("== 4. signing it in serial mode: one signer after another");
    Octets serial = signed(sign("serial", name(), WAIT));
    if (!parallel.equals(serial)) {
      throw new CommandFailure(ExitCode.INTEGRITY, "the two modes gave different signatures");
    }
    Console.say(
        "   both modes gave the same " + parallel.length() + " bytes: one key, one signature");
  }

  /**
   * Signs once a person has approved in the web console.
   *
   * @return false if the request was refused
   */
  boolean runApproved(String person, URI console) throws IOException, InterruptedException {
    Console.say(
        "== 5. %s waits for you: sign in as %s at %s, and approve or refuse it"
            .formatted(name(), person, console));
    Reply outcome = sign("parallel", name(), PERSON_WAIT);
    stages.finish();
    if (outcome.outcome() == Outcome.REFUSED) {
      Console.say(
          "== 6. %s was not signed: %s"
              .formatted(name(), RequestOutcomes.view(outcome.answer()).reason()));
      return false;
    }
    write(signed(outcome));
    verify(6);
    return true;
  }

  private void write(Octets signature) throws InterruptedException {
    files.output(files.signature()).write(signature);
    files
        .output(files.publicKey())
        .write(Octets.of(PublicKeyFile.pem(key).getBytes(StandardCharsets.US_ASCII)));
  }

  private void loseDevices(Octets expected) throws IOException, InterruptedException {
    int spare = key.n() - key.record().threshold();
    if (spare > 0) {
      stages.begin(
          "== 5. killing " + spare + " of " + key.n() + " devices (SIGKILL) and signing again");
      // The request follows at once, so the coordinator may still choose the dead devices.
      killUpTo(spare);
      Octets again = signed(sign("parallel", name() + " (again)", WAIT));
      if (files.type().needsNonces()) {
        write(again); // Each signature has new nonces, so OpenSSL gets this one.
      } else if (!again.equals(expected)) {
        throw new CommandFailure(ExitCode.INTEGRITY, "the signature differs");
      }
      Console.say("   signed without " + String.join(" and ", killed));
    }
    stages.begin("== 6. killing one more device, which leaves too few");
    killUpTo(spare + 1);
    Reply outcome;
    int waits = 0;
    do {
      outcome = sign("parallel", name() + " (too few)", SHORT_WAIT);
    } while (outcome.outcome() == Outcome.PENDING && ++waits < SHORT_WAITS);
    ExitCode exit = Outcomes.exit(outcome);
    if (exit != ExitCode.CANNOT_SUCCEED) {
      throw new CommandFailure(
          ExitCode.REMOTE, "expected exit 5 with too few devices, got exit " + exit.code());
    }
    Console.say(
        "   cannot sign, as expected (exit 5): "
            + RequestOutcomes.view(outcome.answer()).missing());
  }

  private Reply sign(String mode, String name, Duration wait)
      throws IOException, InterruptedException {
    RequestProgress progress = new RequestProgress(stages::detail);
    return session
        .operation(
            RequestSpecs.of(
                files.document(), name, key, files.type().inPlaceOf(DemoFiles.ALGORITHM), mode))
        .ask(wait, progress);
  }

  private static Octets signed(Reply outcome) {
    if (outcome.isDone()) {
      return outcome.signature();
    }
    ExitCode exit = Outcomes.exit(outcome);
    throw new CommandFailure(
        ExitCode.REMOTE,
        Outcomes.sentence(
            RequestOutcomes.view(outcome.answer()),
            exit,
            RequestOutcomes.view(outcome.answer()).name()));
  }

  /** Returns the devices that {@link #run} kills: one more than the key can spare. */
  List<String> victims() {
    return key.record().devices().stream()
        .limit(key.n() - key.record().threshold() + 1L)
        .map(device -> device.name())
        .toList();
  }

  /** Kills devices until {@code count} are dead. */
  private void killUpTo(int count) {
    while (killed.size() < count) {
      kill(victims().get(killed.size()));
    }
  }

  private void kill(String device) {
    NodeProcess process = new NodeProcess(ring.node(device));
    try {
      process.hold();
      process.kill();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    killed.add(device);
    stages.detail("killed " + device);
  }

  private void verify(int step) throws IOException, InterruptedException {
    String[] command = files.verification();
    Console.say("== " + step + ". verifying the signature with OpenSSL:");
    Console.print(Shell.line(command));
    Process openssl;
    try {
      openssl = new ProcessBuilder(command).inheritIO().start();
    } catch (IOException e) {
      Console.say("   openssl is not installed; use countersign verify instead");
      return;
    }
    if (openssl.waitFor() != 0) {
      throw new CommandFailure(ExitCode.INTEGRITY, "openssl does not verify the signature");
    }
  }

  private String name() {
    return String.valueOf(files.file().toAbsolutePath().getFileName());
  }
}
