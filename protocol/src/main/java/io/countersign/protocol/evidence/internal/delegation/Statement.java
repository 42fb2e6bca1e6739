package io.countersign.protocol.evidence.internal.delegation;

import static io.countersign.protocol.evidence.internal.delegation.Checks.form;
import static io.countersign.protocol.evidence.internal.delegation.Checks.require;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.time.Instant;
import java.util.Set;

/**
 * The decision of a delegate or a role's holder on one request, signed with their own card.
 *
 * @param v version: 1, 2 with a comment, or 3 with {@code seen}
 * @param agent the signer
 * @param act {@code approve}, {@code refuse} or {@code withdraw}
 * @param principal the person or role for whom they act
 * @param certificate id of the {@link DelegationCertificate}; empty for a role
 * @param request id of the request, 64 hex digits
 * @param digest hash of the document, lower-case hex
 * @param issued epoch seconds
 * @param comment the signer's words on an approval; empty for none
 * @param seen the label of a {@link Seen}; empty before version 3
 */
@ReadsUpTo(
    value = Statement.SEEN_VERSION,
    adds = {"comment", "seen"})
public record Statement(
    int v,
    String agent,
    String act,
    String principal,
    String certificate,
    String request,
    String digest,
    String key,
    long issued,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String comment,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String seen) {
  public static final String TYPE = "countersign-delegate-statement+jws";
  public static final int VERSION = 1;
  static final int COMMENTED_VERSION = 2;
  static final int SEEN_VERSION = 3;
  public static final int MAX_CHARS = 3 * 1024;

  public static final String APPROVE = "approve";

  private static final Set<String> ACTS = Set.of(APPROVE, Dissent.REFUSE, Dissent.WITHDRAW);

  public Statement {
    Remarks.requireStated("delegation", comment, seen, v, SEEN_VERSION);
    form(comment.isEmpty() || act.equals(APPROVE), "only an approval has a comment");
    form(seen.isEmpty() || act.equals(APPROVE), "only an approval states what was seen");
    Name.require("agent", agent);
    form(ACTS.contains(act), "act must be approve, refuse or withdraw");
    Name.require("principal", principal);
    form(
        Hex.spells(request, 32) && (certificate.isEmpty() || Hex.spells(certificate, 32)),
        "the ids of request and certificate must be 32 bytes in lower-case hex");
    form(Hex.spells(digest, 1, 64), "digest must be lower-case hex");
    Name.require("key", key);
    form(issued > 0 && issued <= SigningRequest.LAST_SECOND, "issued must be a time");
  }

  /** Creates the statement for a request. */
  public static Statement of(
      String agent,
      String act,
      String principal,
      String certificate,
      SignedRequest signed,
      Instant now) {
    return new Statement(
        VERSION,
        agent,
        act,
        principal,
        certificate,
        signed.id().hex(),
        signed.request().digest(),
        signed.request().key(),
        now.getEpochSecond(),
        "",
        "");
  }

  /** Returns this statement with a comment, in the earliest version that can hold it. */
  public Statement withComment(String text) {
    return with(text, seen);
  }

  /** Returns a copy that states what its signer saw. Only a ring with that feature reads it. */
  public Statement withSeen(Seen stated) {
    return with(comment, stated.label());
  }

  private Statement with(String text, String label) {
    int unstated = text.isEmpty() ? VERSION : COMMENTED_VERSION;
    return new Statement(
        label.isEmpty() ? unstated : SEEN_VERSION,
        agent,
        act,
        principal,
        certificate,
        request,
        digest,
        key,
        issued,
        text,
        label);
  }

  /** Signs with the card of {@link #agent} and returns the compact JWS. */
  public String sign(String serial, Jws.Signer card) {
    return Jws.sign("RS256", TYPE, serial, Json.write(this), card).text();
  }

  /** Parses a statement without verifying it. */
  public static Statement read(String text) {
    return Json.read("delegation", parse(text).payload().toByteArray(), Statement.class);
  }

  static Jws parse(String text) {
    return Jws.parse(text, TYPE, MAX_CHARS);
  }

  /**
   * Parses a statement, and verifies that an unrevoked person's current card signed it for this
   * request. {@link Via} checks that they may act for the principal.
   */
  public static Statement verified(String text, SignedRequest signed, Ring ring, Instant now) {
    Statement read = read(text);
    Checks.signedBy(parse(text), ring, read.agent);
    form(
        read.seen.isEmpty() || Feature.SEEN_STATEMENTS.in(ring.formatVersion()),
        "a statement of version 3 needs a ring record of version 6");
    Instant issued = Instant.ofEpochSecond(read.issued);
    require(
        read.equals(
            of(read.agent, read.act, read.principal, read.certificate, signed, issued)
                .with(read.comment, read.seen)),
        "delegation:statement",
        "the statement of " + read.agent + " is for another request");
    require(
        read.issued <= now.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS,
        "delegation:statement",
        "the statement of " + read.agent + " is dated " + issued + ": set the clock");
    return read;
  }
}
