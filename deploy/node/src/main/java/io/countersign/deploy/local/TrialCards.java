package io.countersign.deploy.local;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The cards of the three people of a trial ring, in {@code people/RING} of the home directory. Each
 * lies beside its PIN, so they protect nothing. No node reads them.
 */
public record TrialCards(Path folder) {
  /** The people's names. */
  public static final List<String> NAMES = Names.PEOPLE.subList(0, RingPlan.AGENTS);

  public static TrialCards of(Path home, String ring) {
    return new TrialCards(home.resolve("people").resolve(ring));
  }

  /** Returns true if the cards exist, and the ring has people of their names. */
  public boolean approveIn(Ring ring) {
    return Files.exists(folder)
        && NAMES.stream().allMatch(name -> ring.policy().person(name).isPresent());
  }

  public Path card(String name) {
    return folder.resolve(name + ".card");
  }

  public Path pin(String name) {
    return folder.resolve(name + ".pin");
  }

  public Path enrolment(String name) {
    return folder.resolve(name + ".enrol");
  }

  /** Creates the cards, unless an earlier run did, and returns the files of their enrolments. */
  public List<Path> create(Instant now) throws IOException {
    return create(NAMES, now);
  }

  /** As {@link #create(Instant)}, for people with other names. */
  public List<Path> create(List<String> names, Instant now) throws IOException {
    Path parent = PrivateFiles.folder(folder.resolveSibling(""));
    String hidden = "." + folder.getFileName();
    try (ProcessLock held = ProcessLock.acquire(parent.resolve(hidden + ".lock"), () -> {})) {
      Objects.requireNonNull(held);
      if (Files.notExists(folder)) {
        TrialCards fresh = new TrialCards(parent.resolve(hidden + ".new"));
        PrivateFiles.deleteTree(fresh.folder);
        PrivateFiles.folder(fresh.folder);
        for (String name : names) {
          fresh.create(name, now);
        }
        PrivateFiles.move(fresh.folder, folder);
      }
    }
    return names.stream().map(this::enrolment).toList();
  }

  private void create(String name, Instant now) throws IOException {
    char[] pin = PartyKeys.passphrase(new SecureRandom());
    try (ApproverCard card = CardLocation.of(card(name)).create(name, pin)) {
      PartyKeys.secret(pin(name), pin);
      PrivateFiles.create(enrolment(name), EnrolmentFile.signedBy(card, List.of(), now).text());
    } finally {
      Arrays.fill(pin, '\0');
    }
  }
}
