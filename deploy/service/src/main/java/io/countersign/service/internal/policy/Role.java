package io.countersign.service.internal.policy;

/** A role in the operators' API and pages. No role includes another. */
public enum Role {
  OPERATOR,
  ADMINISTRATOR,
  SECURITY_OFFICER,
  AUDITOR;

  @Override
  public String toString() {
    return Words.of(this);
  }
}
