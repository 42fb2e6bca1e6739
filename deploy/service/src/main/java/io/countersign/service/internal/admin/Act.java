package io.countersign.service.internal.admin;

import static io.countersign.service.internal.policy.Role.ADMINISTRATOR;
import static io.countersign.service.internal.policy.Role.AUDITOR;
import static io.countersign.service.internal.policy.Role.OPERATOR;
import static io.countersign.service.internal.policy.Role.SECURITY_OFFICER;

import io.countersign.service.internal.policy.Role;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The calls of the operators' API, and the roles that may make them. */
enum Act {
  STATE,
  FINDINGS,
  KEYS,
  FIND_KEYS,
  ENGINES,
  POLICY,
  DUAL_CONTROL,
  USAGE,
  AUDIT,
  UNSEAL,
  SEAL,
  START,
  STOP,
  QUIESCE,
  INVITE,
  ROTATE,
  ROTATE_LINK,
  EXPORT,
  IMPORT_KEY,
  IMPORT;

  Set<Role> roles() {
    return switch (this) {
      case STATE, FINDINGS, KEYS, FIND_KEYS, ENGINES, POLICY, DUAL_CONTROL, USAGE ->
          EnumSet.allOf(Role.class);
      case AUDIT -> EnumSet.of(SECURITY_OFFICER, AUDITOR);
      case SEAL -> EnumSet.of(OPERATOR, ADMINISTRATOR, SECURITY_OFFICER);
      case UNSEAL, START, STOP, QUIESCE -> EnumSet.of(OPERATOR, ADMINISTRATOR);
      case INVITE -> EnumSet.of(ADMINISTRATOR);
      case ROTATE, ROTATE_LINK, EXPORT, IMPORT_KEY, IMPORT -> EnumSet.of(SECURITY_OFFICER);
    };
  }

  /** Any requester of the ring may ask for an unsealing, because its approvers decide. */
  boolean isOpenToRequesters() {
    return this == STATE || this == FINDINGS || this == DUAL_CONTROL || this == UNSEAL;
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
