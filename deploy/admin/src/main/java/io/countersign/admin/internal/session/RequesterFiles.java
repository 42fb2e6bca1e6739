package io.countersign.admin.internal.session;

import io.countersign.admin.internal.hosts.survey.ClockSurvey;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.findings.ClockFindings;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.http.WebClient;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.tls.CardTls;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.ClockOffset;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Diagnoses whether the files of this machine's requester are missing, damaged or outdated. */
public final class RequesterFiles {
  private static final Pattern NAME =
      Pattern.compile("(?m)^\\s*requester\\s*[=:]\\s*\"?([a-z0-9-]+)");
  private static final List<String> SECRETS = List.of("identity.pem", "tls.p12", "tls.passphrase");
  private static final Duration PROBE = Duration.ofSeconds(3);

  private RequesterFiles() {}

  public static Path directory(RingFolder folder) {
    return folder.clientConfig().resolveSibling("");
  }

  /** Reads the requester's name, also from a configuration whose files are missing. */
  public static Optional<String> name(RingFolder folder) {
    try {
      return NAME.matcher(Files.readString(folder.clientConfig()))
          .results()
          .map(found -> found.group(1))
          .findFirst();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns why the requester's files do not open. */
  public static Optional<String> damage(RingFolder folder) {
    try {
      Session.open(folder).close();
      return Optional.empty();
    } catch (ConfigException e) {
      return Optional.of(String.join("; ", e.problems()));
    }
  }

  /** Returns true if the files open, and hold the keys that this ring lists. */
  public static boolean areCurrent(RingFolder folder, Ring ring) {
    try (Session own = Session.open(folder)) {
      String serial = own.requester().identity().publicKey().serial();
      return own.requester().keys().tls().inForce(ring).isPresent()
          && ring.party(own.config().requester())
              .filter(party -> party.serial().equals(serial))
              .isPresent();
    } catch (ConfigException damaged) {
      return false;
    }
  }

  /** Explains a requester's failure, if its own files or a clock are the cause. */
  public static Optional<Finding> finding(RingFolder folder) throws InterruptedException {
    if (!folder.hasRequester()) {
      if (folder.path().startsWith(SystemPlace.PACKAGED.home())
          || Files.exists(folder.ceremony())) {
        return Optional.empty();
      }
      if (Files.notExists(folder.path())) {
        return lost(
            folder, "there is none in " + folder.path(), "this machine is to replace a lost one");
      }
      if (!Files.notExists(folder.clientConfig())) {
        return inaccessible(folder, "this user cannot open " + directory(folder));
      }
      boolean wasHere = Files.exists(directory(folder));
      return wasHere || folder.nodeNames().isEmpty()
          ? lost(
              folder,
              "its files are missing from " + directory(folder),
              wasHere ? "" : "it was on this machine")
          : Optional.empty();
    }
    try (Session own = Session.open(folder)) {
      List<ClientConfig.Coordinator> called = own.addresses().current();
      for (int i = 0; i < called.size(); i++) {
        ClientConfig.Coordinator one = called.get(i);
        CoordinatorConnection anonymous =
            new CoordinatorConnection(
                one.name(),
                one.api().toString(),
                CardTls.pinnedBy(own.ring(), one.name(), Clock.systemUTC()));
        if (isRejected(own.api().connections().connections().get(i), anonymous)) {
          // A coordinator whose clock is far behind rejects a sound certificate as not yet valid.
          ClockOffset offset = anonymous.clockOffset();
          if (offset.exceedsLimit()) {
            return own.ring()
                .party(one.name())
                .map(party -> ClockSurvey.finding(own.ring(), party, offset, Instant.now()));
          }
          return lost(
              folder,
              one.name()
                  + " answers, but rejects its certificate: these files are an old copy, or it is revoked",
              "");
        }
      }
    } catch (ConfigException e) {
      String problems = String.join("; ", e.problems());
      if (e.timeOnly()) {
        return Optional.of(ClockFindings.beforeCertificate(problems));
      }
      String text = "its files cannot be used (" + problems + ")";
      return inaccessible(folder, text).or(() -> lost(folder, text, "they cannot be repaired"));
    }
    return Optional.empty();
  }

  /**
   * Returns true if the coordinator ends the requester's call, and then answers one without a
   * certificate. In that order, a coordinator that dies during the first call does not count.
   */
  static boolean isRejected(CoordinatorConnection requester, CoordinatorConnection anonymous)
      throws InterruptedException {
    return probe(requester, PROBE) == Outcome.REJECTED
        && probe(anonymous, PROBE) == Outcome.ANSWERED;
  }

  /** The result of a call. A coordinator that is slow or has just stopped rejects nothing. */
  enum Outcome {
    ANSWERED,
    REJECTED,
    UNREACHED
  }

  static Outcome probe(CoordinatorConnection line, Duration timeout) throws InterruptedException {
    try {
      byte[] _ = line.send("/v1/challenge", timeout, HttpRequest.Builder::GET);
      return Outcome.ANSWERED;
    } catch (ClientException e) {
      if (e.status() != 0) {
        return Outcome.ANSWERED;
      }
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (WebClient.isSilence(cause) || cause instanceof ConnectException) {
          return Outcome.UNREACHED;
        }
      }
      return Outcome.REJECTED;
    }
  }

  /** Returns the command that makes this machine the requester. */
  private static Step cure(Optional<String> name) {
    List<String> words = new ArrayList<>(List.of("node", "replace"));
    name.ifPresent(words::add);
    words.addAll(List.of("--local", "--card", "CARD", "--connection", "CONNECTION"));
    return Step.run(words.toArray(String[]::new));
  }

  /**
   * Returns the steps that restore the requester from a backup, for a machine that was lost
   * together with a card. They need one administrator fewer than {@link #cure}, where the approval
   * of the person who asks may not count. They end with new keys, since somebody may have the lost
   * ones.
   */
  private static List<Step> fromBackup(RingFolder folder, Optional<String> name) {
    List<String> restore =
        new ArrayList<>(
            List.of(
                "backup",
                "restore",
                "FILE",
                "--card",
                "CARD",
                "--card",
                "CARD",
                "--fingerprint",
                "HEX"));
    if (Files.exists(directory(folder))) {
      restore.add("--replace");
    }
    return Stream.of(
            Step.run(restore.toArray(String[]::new)).approvedBy("the custodians of its backup"),
            Step.run("member", "replace-card", "ENROLMENT", "--words", "WORDS").administered(),
            Step.byHand("delete " + directory(folder) + ", whose keys a finder also has"),
            cure(name).administered())
        .map(step -> step.onlyIf("a card went with it, and too few others can approve"))
        .toList();
  }

  private static Optional<Finding> lost(RingFolder folder, String text, String condition) {
    Optional<String> name = name(folder);
    List<Step> steps = new ArrayList<>(List.of(cure(name).onlyIf(condition)));
    steps.addAll(fromBackup(folder, name));
    return fault(name, text, steps);
  }

  /** Returns a finding if owners or modes are wrong, which needs no new keys. */
  private static Optional<Finding> inaccessible(RingFolder folder, String text) {
    Path keys = directory(folder).resolve("keys");
    Stream<Path> suspects =
        Stream.of(directory(folder), keys)
            .filter(one -> !Files.isExecutable(one))
            .findFirst()
            .map(Stream::of)
            .orElseGet(() ->
                Stream.concat(
                    Stream.of(folder.clientConfig()).filter(one -> !Files.isReadable(one)),
                    SECRETS.stream().map(keys::resolve)));
    List<Step> steps = suspects.flatMap(one -> AccessRepair.of(one).stream()).toList();
    return steps.isEmpty() ? Optional.empty() : fault(name(folder), text, steps);
  }

  private static Optional<Finding> fault(Optional<String> name, String text, List<Step> steps) {
    return Optional.of(
        new Finding(
            FindingCause.REQUESTER_LOST,
            name.map("requester "::concat).orElse("requester"),
            State.NEEDS_STEP,
            text,
            steps));
  }
}
