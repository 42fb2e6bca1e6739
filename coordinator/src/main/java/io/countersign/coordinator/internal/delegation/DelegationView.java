package io.countersign.coordinator.internal.delegation;

import java.util.List;

/**
 * A delegation or a role, as the API lists it. A client verifies {@code certificate} before it
 * relies on the other fields.
 *
 * @param id the certificate's id; empty for a role
 * @param kind {@code substitution}, {@code plain} or {@link #ROLE}
 * @param principal the person who delegated, or the role
 * @param delegates the delegates, or the role's holders
 * @param notBefore seconds since 1970; 0 for a role
 * @param until seconds since 1970; 0 for a role
 * @param keys the keys that it names; empty if it names none
 * @param count the most requests that may be approved; 0 for no limit
 * @param state {@link #ACTIVE}, {@link #PENDING}, {@link #USED_UP}, {@link #REVOKED} or {@link
 *     #VOID}
 * @param text such as {@code ben for ada, until 6 January 2027}
 * @param certificate compact JWS; empty for a role
 */
public record DelegationView(
    String id,
    String kind,
    String principal,
    List<String> delegates,
    int need,
    long notBefore,
    long until,
    List<String> keys,
    int count,
    String state,
    String text,
    String certificate) {
  public static final String ROLE = "role";

  public static final String ACTIVE = "active";

  /** The certificate's period has not begun. */
  public static final String PENDING = "pending";

  /** As many requests as its count allows have been approved under it. */
  public static final String USED_UP = "used-up";

  public static final String REVOKED = "revoked";

  /** The ring's record no longer supports the certificate, as when a card was replaced. */
  public static final String VOID = "void";

  /** The body of every answer that lists delegations. */
  public record Listing(List<DelegationView> delegations) {}

  /** Returns true if the person can act under it now. */
  public boolean empowers(String person) {
    return state.equals(ACTIVE) && delegates.contains(person);
  }
}
