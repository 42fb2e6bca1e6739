package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.ChangeUnlocks;
import io.countersign.admin.internal.approving.DocumentCheck;
import io.countersign.admin.internal.approving.InboxListing;
import io.countersign.admin.internal.approving.PreparedApproval;
import io.countersign.admin.internal.approving.ReleaseApproval;
import io.countersign.admin.internal.approving.ReleaseBatches;
import io.countersign.admin.internal.approving.ReleaseDecision;
import io.countersign.admin.internal.approving.ReleaseSheet;
import io.countersign.admin.internal.approving.Selection;
import io.countersign.admin.internal.approving.ShortSheet;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RemarkConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.sheets.internal.Review;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign approve}: checks a request's document and signs an approval with the
 * approver's card.
 */
@Command(
    name = "approve",
    description = {
      "Approve a request with your card.",
      "The document is fetched, hashed and shown on this machine. Your card then signs one"
          + " approval for each device that you serve, and helps to unlock its share if the key is locked.",
      "It asks at your terminal, even if the output is piped. Without a terminal it needs --yes.",
      "Example: countersign approve REQUEST --card ada.card" + " --connection local.connection",
      "Exit codes: 0 approved; 1 local error; 2 coordinator unreachable or no such"
          + " request; 3 you did not confirm, the request cannot be approved, or your card is not accepted; 4 more delegates must sign; 6 the"
          + " data shown does not match the signed request."
    },
    mixinStandardHelpOptions = true)
public final class ApproveCommand implements Callable<Integer> {
  private static final Duration SHORTEST = Duration.ofMinutes(1);

  @Mixin private ApproverOptions options = new ApproverOptions();
  @Mixin private ForOption behalf = new ForOption();

  @Parameters(
      arity = "0..*",
      paramLabel = "REQUEST",
      description =
          "The request id, or a unique prefix of it (default at a terminal: choose from your inbox). Several are shown and approved one after another.")
  private List<String> requests = new ArrayList<>();

  @Mixin private DocumentOptions document = new DocumentOptions();

  @Option(
      names = "--digest",
      paramLabel = "HEX",
      description =
          "For a request made from a digest alone, as by a PKCS#11 tool: the digest that the"
              + " requester gave you in person or by phone. You approve without seeing a document.")
  private Optional<String> digest = Optional.empty();

  @Option(
      names = "--valid-for",
      paramLabel = "DURATION",
      converter = DurationConverter.Minutes.class,
      description =
          "Let your approval lapse after this time, at least 1m (default: with the request; a bare"
              + " number is minutes).")
  private Duration validFor = PreparedApproval.UNTIL_REQUEST_ENDS;

  @Option(
      names = "--comment",
      paramLabel = "TEXT",
      converter = RemarkConverter.class,
      description = "A comment, which is signed with your approval (at most 256 characters).")
  private String comment = "";

  @Mixin private Confirmation confirmation = new Confirmation();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (validFor.compareTo(SHORTEST) < 0) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--valid-for must be at least 1m, so that the devices get it in time");
    }
    requests.removeIf(String::isEmpty);
    if (requests.size() > 1 && (options.json() || digest.isPresent())) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--format json and --digest go with one request: name only one");
    }
    Optional<Confirmation.Terminal> terminal = confirmation.terminal(options.isNonInteractive());
    if (requests.isEmpty() && (options.json() || terminal.isEmpty())) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "Missing required parameter: 'REQUEST'. Find its id with 'countersign inbox'");
    }
    Optional<String> principal = behalf.principal();
    try (Approver person = options.open()) {
      List<String> ids =
          requests.isEmpty() ? List.of(select(person, terminal.orElseThrow())) : requests;
      int exit = ExitCode.DONE.code();
      for (String id : ids) {
        Approver one = person.again();
        Selection selected = Selection.toDecide(one, id, principal);
        int code =
            selected instanceof ReleaseBatches release
                ? approve(one, release)
                : approve(one, (Selection.Single) selected);
        exit = Math.max(exit, code);
      }
      return exit;
    }
  }

  /**
   * Shows the agenda that this machine has just asked for, and has its holder approve it as any
   * other holder does. It prints only to standard error, and closes the card at once.
   */
  public static void approveOwn(
      String request, RingOptions ring, CardOptions card, Confirmation confirmation)
      throws IOException, InterruptedException {
    try (Approver person =
        Approver.over(Session.open(ring.existing()), known -> card.unlock(known, ring))) {
      if (!(Selection.toDecide(person, request, Optional.empty())
          instanceof ReleaseBatches batches)) {
        throw new CommandFailure(
            ExitCode.REMOTE,
            "the coordinator does not give all batches of the agenda: repeat the command");
      }
      ReleaseApproval approval =
          new ReleaseApproval(batches, new DocumentCheck("", /* full= */ true), Optional.empty());
      ReleaseSheet sheet = approval.sheet();
      sheet.lines().forEach(Console::say);
      approval.requireShown();
      confirmation.requireApproval(
          person.name(),
          sheet.lines(),
          sheet.checkLines(),
          sheet.confirmation(),
          ring.isNonInteractive());
      var _ = approval.submit(PreparedApproval.UNTIL_REQUEST_ENDS, "", Console::say);
    }
  }

  /** Returns the request to read. The holders at a meeting need not choose its only agenda. */
  private static String select(Approver person, Confirmation.Terminal terminal)
      throws InterruptedException {
    InboxListing inbox = InboxListing.fetch(person, /* all= */ false, Console::say);
    return inbox.onlyAgenda().orElseGet(() -> choose(inbox.choices(), terminal::ask));
  }

  /** Offers the waiting requests by number, and returns the id of the chosen one. */
  static String choose(Map<String, String> waiting, Function<String, @Nullable String> terminal) {
    if (waiting.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "no requests are waiting for you");
    }
    Map<String, String> ids = new HashMap<>();
    List<String> rows = new ArrayList<>();
    waiting.forEach((id, line) -> {
      String number = String.valueOf(ids.size() + 1);
      ids.put(number, id);
      rows.addAll(Review.rows(number + ". " + line));
    });
    String answer =
        terminal.apply(
            String.join("\n", rows) + "\nWhich one do you want to read? Type its number: ");
    String id = answer == null ? null : ids.get(answer.strip());
    if (id == null) {
      throw new CommandFailure(
          ExitCode.REFUSED, "no listed number was typed, so nothing is signed");
    }
    return id;
  }

  private int approve(Approver person, Selection.Single single)
      throws IOException, InterruptedException {
    single.requireApprovable();
    DocumentCheck check = document.check();
    PreparedApproval approval = PreparedApproval.of(person, single.asked(), check, digest);
    if (requests.size() > 1) {
      check.requireWhole(single.asked());
    }
    ChangeUnlocks unlocks = ChangeUnlocks.of(person, single.asked(), behalf.principal());
    Optional<ShortSheet> brief = approval.sheet().shortForm();
    List<String> sheet = new ArrayList<>(single.warningRows());
    sheet.addAll(brief.map(ShortSheet::lines).orElseGet(approval.sheet()::lines));
    sheet.addAll(unlocks.lines());
    ask(
        person,
        sheet,
        approval::requireShown,
        approval.sheet().checkLines(),
        brief.map(ShortSheet::confirmation).orElseGet(approval.sheet()::confirmation));
    unlocks.approve(validFor, comment, Console::say);
    return Decisions.report(
        person,
        approval.submit(validFor, comment, Console::say),
        Statement.APPROVE,
        options.json());
  }

  private int approve(Approver person, ReleaseBatches release)
      throws IOException, InterruptedException {
    ReleaseApproval approval;
    try {
      approval = new ReleaseApproval(release, document.check(), digest);
    } catch (AdminException e) {
      if (document.isShort()) {
        release.release().headline().rows().forEach(Console::say);
      }
      throw e;
    }
    Optional<ShortSheet> brief = approval.sheet().shortForm();
    ask(
        person,
        brief.map(ShortSheet::lines).orElseGet(approval.sheet()::lines),
        approval::requireShown,
        approval.sheet().checkLines(),
        brief.map(ShortSheet::confirmation).orElseGet(approval.sheet()::confirmation));
    ReleaseDecision decision = approval.submit(validFor, comment, Console::say);
    return brief.isEmpty() || options.json() || decision.isPending()
        ? Decisions.report(person, decision, Statement.APPROVE, options.json())
        : Decisions.reportShortly(person, decision);
  }

  /** Shows the sheet, also if it cannot be approved, and asks if it can. */
  private void ask(
      Approver person,
      List<String> sheet,
      Runnable requireShown,
      List<String> checked,
      List<String> recap) {
    sheet.forEach(Console::say);
    requireShown.run();
    confirmation.requireApproval(person.name(), sheet, checked, recap, options.isNonInteractive());
  }
}
