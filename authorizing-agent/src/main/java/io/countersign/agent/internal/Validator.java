package io.countersign.agent.internal;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;

/** The part of an approvers' node that checks ACME challenges from its own site. Thread-safe. */
public interface Validator {
  /** The error type for a validator that could not look. It says nothing about the challenge. */
  String UNAVAILABLE = "serverInternal";

  /** That of a node without one. Its machines approve no certificate of an ACME key. */
  Validator NONE =
      new Validator() {
        @Override
        public Finding answer(AcmeTerms terms, Octets question) {
          return Finding.failed(UNAVAILABLE, "this node has no validator");
        }

        @Override
        public boolean hasCleared(AccessPolicy.Limits terms, Octets certificate) {
          return false;
        }
      };

  /**
   * An answer.
   *
   * @param error an error type of RFC 8555; empty for success
   * @param logged what the audit log must have before the answer leaves; may be empty
   */
  record Finding(Octets statement, String error, String detail, Map<String, Object> logged) {
    public static final Finding FINE = new Finding(Octets.EMPTY, "", "", Map.of());

    public static Finding failed(String error, String detail) {
      return new Finding(Octets.EMPTY, error, detail, Map.of());
    }
  }

  /** Returns true if the node is set up to validate. */
  default boolean isSetUp() {
    return false;
  }

  /** Answers an untrusted question. It may block for some seconds. */
  Finding answer(AcmeTerms terms, Octets question);

  /**
   * Returns true if this TBSCertificate follows from an order that it has validated. Never blocks.
   */
  boolean hasCleared(AccessPolicy.Limits terms, Octets certificate);
}
