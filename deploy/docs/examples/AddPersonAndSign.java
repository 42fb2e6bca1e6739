import io.countersign.admin.AdministratorClient;
import io.countersign.admin.ApprovalSheet;
import io.countersign.admin.ApproverClient;
import io.countersign.admin.Listener;
import io.countersign.client.CountersignClient;
import io.countersign.client.Outcome;
import io.countersign.client.SigningResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A program that adds a person to a ring, has two people approve that, and signs a file.
 *
 * <p>It plays all three parts, so it is for a trial ring. In production, each approver runs their
 * part on their own machine, reads the sheet before approving, and types their PIN.
 */
public final class AddPersonAndSign {
  private static final Listener PRINT = System.out::println;
  private static final Duration WAIT = Duration.ofSeconds(2);
  private static final int ROUNDS = 90;

  public static void main(String[] args) throws IOException, InterruptedException {
    if (args.length != 7) {
      throw new IllegalArgumentException(
          "give RING_DIRECTORY CONNECTION_FILE FIRST.card SECOND.card NEW.enrol WORDS FILE");
    }
    AdministratorClient admin = AdministratorClient.of(Path.of(args[0]), PRINT);
    try (ApproverClient first = open(args[2], Path.of(args[1]));
        ApproverClient second = open(args[3], Path.of(args[1]));
        CountersignClient signer = CountersignClient.open(admin.clientConfig())) {
      List<ApproverClient> people = List.of(first, second);
      AdministratorClient.Result added = add(admin, Path.of(args[4]), args[5], people);
      for (String id : added.unlockRequests()) {
        unlock(signer, id, people);
      }
      sign(signer, Path.of(args[6]), people);
    }
  }

  /** Repeats one call, which resumes the same change with the approvals that it has. */
  private static AdministratorClient.Result add(
      AdministratorClient admin, Path enrolment, String words, List<ApproverClient> people)
      throws IOException, InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      AdministratorClient.Result result =
          admin.addPerson(enrolment, words, /* devices= */ List.of(), /* keys= */ List.of(), WAIT);
      if (result.outcome() == Outcome.DONE) {
        return result;
      }
      if (!result.outcome().isUnfinished()) {
        throw new IllegalStateException("the change ended as " + result.outcome());
      }
      approve(result.request().orElseThrow(), people);
    }
    throw new IllegalStateException("the change still waits: run this program again");
  }

  /** Opens a locked key once, so that its devices can lock it for the new card too. */
  private static void unlock(CountersignClient signer, String id, List<ApproverClient> people)
      throws IOException, InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      approve(id, people);
      if (signer.await(id, WAIT).hasEnded()) {
        return;
      }
    }
    throw new IllegalStateException("request " + id + " still waits: see 'countersign status'");
  }

  /** Writes FILE.sig. The file has at most 1 MiB, so that the request encloses it. */
  private static void sign(CountersignClient signer, Path file, List<ApproverClient> people)
      throws IOException, InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      SigningResult result = signer.sign("main", file, WAIT);
      if (result.signature().isPresent()) {
        Files.write(Path.of(file + ".sig"), result.signature().get().toByteArray());
        return;
      }
      if (result.status().hasEnded()) {
        throw new IllegalStateException("the file is not signed: " + result.status().reason());
      }
      approve(result.status().id(), people);
    }
    throw new IllegalStateException("the request still waits: run this program again");
  }

  private static void approve(String id, List<ApproverClient> people)
      throws IOException, InterruptedException {
    for (ApproverClient person : people) {
      if (person.waiting().contains(id)) {
        ApprovalSheet sheet = person.read(id);
        sheet.lines().forEach(System.out::println);
        person.approve(sheet);
      }
    }
  }

  /** Opens NAME.card with the PIN in NAME.pin, and keeps the ring's records in NAME.cache. */
  private static ApproverClient open(String card, Path connection)
      throws IOException, InterruptedException {
    String stem = card.replaceFirst("\\.card$", "");
    char[] pin = Files.readAllLines(Path.of(stem + ".pin")).get(0).toCharArray();
    return ApproverClient.open(card, pin, connection, Path.of(stem + ".cache"), PRINT);
  }
}
