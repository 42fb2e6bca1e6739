package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.evidence.Name;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Completes the prefix of a delegation's id. */
public final class DelegationIds {
  private DelegationIds() {}

  /** Returns the one delegation whose id starts with what was typed. */
  public static <T> T one(String typed, List<T> all, Function<T, String> id) {
    String prefix = typed.strip().toLowerCase(Locale.ROOT);
    List<T> found = all.stream().filter(one -> id.apply(one).startsWith(prefix)).toList();
    if (!prefix.matches("[0-9a-f]{4,64}") || found.size() != 1) {
      throw new AdminException(
          Reason.LOCAL,
          "'%s' does not name exactly one delegation that you can revoke: give at least 4 digits of an id from 'countersign card delegations'"
              .formatted(Name.printable(typed)));
    }
    return found.get(0);
  }
}
