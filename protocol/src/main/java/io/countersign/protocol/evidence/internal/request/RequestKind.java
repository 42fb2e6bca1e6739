package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SigningRequest;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The kind of a request: how its content is checked, who may approve it, and what a device then
 * does. It is never sent or stored. Each party derives it from the signed {@code purpose}.
 *
 * <p>Code that must handle every kind uses a switch expression without a default, so that it stops
 * compiling when a constant is added here or to one of the three nested types.
 */
public enum RequestKind {
  DOCUMENT(Purposes.DOCUMENT, Content.DOCUMENT, Approvers.ORDINARY, Action.SIGN),
  X509(ContentKind.X509.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  CRL(ContentKind.CRL.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  OCSP(ContentKind.OCSP.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  CSR(ContentKind.CSR.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  CMS(ContentKind.CMS.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  JWS(ContentKind.JWS.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  TIMESTAMP(ContentKind.TIMESTAMP.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  SSH(ContentKind.SSH.purpose(), Content.TYPED, Approvers.ORDINARY, Action.SIGN),
  LICENCE(Purposes.LICENCE, Content.LICENCE, Approvers.ORDINARY, Action.SIGN),
  ADMIN(Purposes.ADMIN, Content.ADMIN, Approvers.NAMING_PURPOSE_OR_ADMIN_KEY, Action.SIGN),
  BATCH("batch", Content.MANDATE, Approvers.PER_ENTRY, Action.AUTHORIZE_USES),
  GRANT("grant", Content.MANDATE, Approvers.IN_ADVANCE, Action.AUTHORIZE_USES),
  /** An order is never signed itself. Only {@code SliceRule} lets it pass, with its batch. */
  SLICE("slice", Content.NONE, Approvers.PER_ENTRY, Action.REFUSE),
  UNLOCK(Purposes.UNLOCK, Content.UNLOCK, Approvers.WITH_OWN_CARD, Action.OPEN_SHARE),
  UNWRAP(Purposes.UNWRAP, Content.UNWRAP, Approvers.NAMING_PURPOSE_OR_KEY, Action.DECRYPT),
  /** Any other purpose. No key has it. */
  UNKNOWN("", Content.NONE, Approvers.ORDINARY, Action.REFUSE);

  /** The check that {@code SigningRule} applies to the content. */
  public enum Content {
    /** Any bytes that the key's settings allow, enclosed or by digest. */
    DOCUMENT,
    /** Content that parses as the {@link ContentKind} of the same purpose. */
    TYPED,
    /** The signing input of a licence or a latest statement. */
    LICENCE,
    /** A ring record for the admin key; for another key, its own revision or consent. */
    ADMIN,
    /** The terms of a batch or grant, which cover only what the key may sign. */
    MANDATE,
    /** The list of devices to unlock. The key need not have the purpose. */
    UNLOCK,
    /** A capsule that was made for the request's key and requester. */
    UNWRAP,
    /** No content passes. */
    NONE
  }

  /** Those of a key's approvers who count, as {@code Quorum} and {@code MachineRule} decide. */
  public enum Approvers {
    /** People, their delegates, and machines with a rule that names the purpose or none. */
    ORDINARY,
    /** As ordinary, but a rule without purposes matches only for the admin key. */
    NAMING_PURPOSE_OR_ADMIN_KEY,
    /** As ordinary, but a rule without purposes must name the key. */
    NAMING_PURPOSE_OR_KEY,
    /** As ordinary, but a rule's purposes and names are matched against each entry. */
    PER_ENTRY,
    /** For documents that nobody has seen: a rule must name the purpose, and people have a veto. */
    IN_ADVANCE,
    /** As ordinary, but a plain delegation does not count, because it cannot open a lock. */
    WITH_OWN_CARD
  }

  /** The work of a device for an approved request. */
  public enum Action {
    /** Makes a partial signature. */
    SIGN,
    /** Makes a partial decryption, sealed to the requester. */
    DECRYPT,
    /** Signs nothing, and counts the approvals for each request that this one covers. */
    AUTHORIZE_USES,
    /** Signs nothing, and opens its locked share. */
    OPEN_SHARE,
    /** Refuses the request. */
    REFUSE
  }

  private static final Map<String, RequestKind> BY_PURPOSE =
      Arrays.stream(values())
          .collect(Collectors.toUnmodifiableMap(RequestKind::purpose, kind -> kind));

  private final String purpose;
  private final Content content;
  private final Approvers approvers;
  private final Action action;

  RequestKind(String purpose, Content content, Approvers approvers, Action action) {
    this.purpose = purpose;
    this.content = content;
    this.approvers = approvers;
    this.action = action;
  }

  public static RequestKind of(SigningRequest request) {
    return of(request.purpose());
  }

  /** Returns the kind with exactly this purpose, or {@link #UNKNOWN}. */
  public static RequestKind of(String purpose) {
    return BY_PURPOSE.getOrDefault(purpose, UNKNOWN);
  }

  /** Returns the value of a request's field {@code purpose}; empty for {@link #UNKNOWN}. */
  public String purpose() {
    return purpose;
  }

  public Content content() {
    return content;
  }

  public Approvers approvers() {
    return approvers;
  }

  public Action action() {
    return action;
  }

  /** Returns true if such a request may be made from a file, and name it as its subject. */
  public boolean signsFiles() {
    return this == DOCUMENT || this == CMS || this == JWS;
  }

  /** Returns true if a batch or grant may cover requests of this kind. */
  public boolean isCoverable() {
    return switch (this) {
      case DOCUMENT, X509, CRL, OCSP, CSR, CMS, JWS, TIMESTAMP, SSH, LICENCE -> true;
      case ADMIN, BATCH, GRANT, SLICE, UNLOCK, UNWRAP, UNKNOWN -> false;
    };
  }
}
