package io.countersign.admin;

import static io.countersign.admin.Failures.translating;

import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.approving.Approver;
import io.countersign.admin.internal.approving.Decision;
import io.countersign.admin.internal.approving.Dissents;
import io.countersign.admin.internal.approving.DocumentCheck;
import io.countersign.admin.internal.approving.InboxListing;
import io.countersign.admin.internal.approving.PreparedApproval;
import io.countersign.admin.internal.approving.card.Cards;
import io.countersign.agent.ApproverCard;
import io.countersign.client.Outcome;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An approver's client, with the checks of {@code countersign approve}. It needs a card and the
 * ring's connection file, and fetches the ring's new records before it lists, reads or refuses.
 *
 * <p>People act for themselves where they may, and otherwise for the only person or role for whom
 * they can. Expected failures are {@link AdminException}s. Not safe for concurrent use.
 *
 * <pre>{@code
 * Console console = System.console();
 * char[] pin = console.readPassword("PIN: ");
 * try (ApproverClient ada =
 *     ApproverClient.open(
 *         "ada.card", pin, Path.of("team.connection"), Path.of("cache"), System.out::println)) {
 *   for (String id : ada.waiting()) {
 *     ApprovalSheet sheet = ada.read(id);
 *     sheet.lines().forEach(System.out::println);
 *     if ("yes".equals(console.readLine("Approve? "))) {
 *       ada.approve(sheet);
 *     }
 *   }
 * } finally {
 *   Arrays.fill(pin, ' ');
 * }
 * }</pre>
 */
public final class ApproverClient implements AutoCloseable {
  private final ApproverCard card;
  private final CardConnection connection;
  private final Listener listener;

  private ApproverClient(ApproverCard card, CardConnection connection, Listener listener) {
    this.card = card;
    this.connection = connection;
    this.listener = listener;
  }

  /**
   * Opens a card, and checks that the ring accepts it.
   *
   * @param card the name of the card's file, or a {@code pkcs11:} URI
   * @param pin the caller erases it afterwards
   * @param cache a directory for the verified records; keep it, so that no coordinator can present
   *     an earlier state of the ring. If only this user can write it, its content is trusted as the
   *     connection file is
   * @param listener receives notes and warnings, and is asked no question
   */
  public static ApproverClient open(
      String card, char[] pin, Path connectionFile, Path cache, Listener listener)
      throws IOException, InterruptedException {
    return translating(() -> {
      ConnectionFile file = ConnectionFile.read(connectionFile);
      ApproverCard opened = Cards.locate(card).open("", pin);
      try {
        CardConnection connection = new CardConnection(file, cache, opened, listener::progress);
        var _ = Approver.over(connection, opened);
        return new ApproverClient(opened, connection, listener);
      } catch (RuntimeException | InterruptedException e) {
        opened.close();
        throw e;
      }
    });
  }

  /** Returns the approver's name. */
  public String name() {
    return card.name();
  }

  /** Returns the card's public key. */
  public PublicKey publicKey() {
    return card.publicKey();
  }

  /**
   * Returns the ids of the requests that await this approver, newest first. A request that is found
   * to be misdescribed is left out, and reported to the listener.
   */
  public List<String> waiting() throws IOException, InterruptedException {
    InboxListing listing =
        translating(() -> InboxListing.fetch(current(), /* all= */ false, listener));
    return listing.requests().stream().map(entry -> entry.summary().id()).toList();
  }

  /**
   * Fetches and verifies a request that encloses its document.
   *
   * @param request its id, or a unique prefix
   * @throws AdminException {@code INTEGRITY} if anything differs from what the requester signed,
   *     {@code REFUSED} if this approver may not approve it, {@code LOCAL} if it encloses no
   *     document
   */
  public ApprovalSheet read(String request) throws IOException, InterruptedException {
    return verify(request, "", Set.of());
  }

  /**
   * As {@link #read(String)}, for any request, and requires that it is for the approver's own copy.
   *
   * @param ownCopy a file, or for a batch the directory that holds the files
   */
  public ApprovalSheet read(String request, Path ownCopy) throws IOException, InterruptedException {
    return read(request, ownCopy, Set.of());
  }

  /**
   * As {@link #read(String, Path)}, for a request that also signs text which no copy confirms.
   *
   * @param signedTexts the trusted comments of minisign and the descriptions of Authenticode that
   *     the approver confirms
   */
  public ApprovalSheet read(String request, Path ownCopy, Set<String> signedTexts)
      throws IOException, InterruptedException {
    return verify(request, ownCopy.toAbsolutePath().toString(), signedTexts);
  }

  /**
   * Signs an approval for each of the approver's devices, and helps to unlock their shares if the
   * key is locked.
   *
   * @param sheet one that this client read
   * @return {@code DONE} once the approval counts, though the request may need others; {@code
   *     PENDING} if more delegates must sign first
   */
  public Outcome approve(ApprovalSheet sheet) throws IOException, InterruptedException {
    return approve(sheet, "");
  }

  /**
   * As {@link #approve(ApprovalSheet)}, and signs a comment with the approval.
   *
   * @throws IllegalArgumentException if the comment has over 256 characters, or a control character
   */
  public Outcome approve(ApprovalSheet sheet, String comment)
      throws IOException, InterruptedException {
    String line = Remarks.typed("comment", comment);
    if (!equals(sheet.reader)) {
      throw new AdminException(
          Reason.LOCAL,
          "another client read this sheet: read the request with the card of " + name());
    }
    return translating(
        () -> outcome(sheet.approval.submit(PreparedApproval.UNTIL_REQUEST_ENDS, line, listener)));
  }

  /**
   * Signs a refusal, which is final.
   *
   * @param reason at most 256 characters, which the requester sees
   * @return {@code DONE} once the refusal counts; {@code PENDING} if more delegates must sign first
   */
  public Outcome refuse(String request, String reason) throws IOException, InterruptedException {
    return translating(() -> {
      Approver person = current();
      Approver.VerifiedRequest asked = person.toDecide(request, Optional.empty());
      return outcome(Dissents.submit(person, asked, Dissent.REFUSE, reason, listener));
    });
  }

  /** Closes the card, which erases its key from memory. */
  @Override
  public void close() {
    card.close();
  }

  private ApprovalSheet verify(String request, String copy, Set<String> texts)
      throws IOException, InterruptedException {
    DocumentCheck document = new DocumentCheck(copy, /* full= */ true).confirming(texts);
    return translating(() -> {
      Approver person = current();
      Approver.VerifiedRequest asked = person.toDecide(request, Optional.empty());
      return new ApprovalSheet(
          this, PreparedApproval.of(person, asked, document, Optional.empty()));
    });
  }

  /**
   * Returns the approver under the newest record. It shares this client's card, so it is not
   * closed.
   */
  private Approver current() throws InterruptedException {
    return Approver.over(connection, card);
  }

  private static Outcome outcome(Decision decision) {
    return decision.isPending() ? Outcome.PENDING : Outcome.DONE;
  }
}
