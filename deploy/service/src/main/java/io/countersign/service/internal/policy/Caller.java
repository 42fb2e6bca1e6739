package io.countersign.service.internal.policy;

import java.util.Set;

/**
 * An authenticated caller.
 *
 * @param name the name with its module's prefix, such as {@code ldap:billing}; compared exactly
 * @param groups the groups that the module reported, with its prefix, such as {@code ldap:signers};
 *     a policy names one as {@code "group:ldap:signers"}
 * @param factors the number of factors presented at logon
 */
public record Caller(String name, Set<String> groups, int factors) {
  public Caller {
    groups = Set.copyOf(groups);
  }

  /** Returns a caller with one factor and no groups. */
  public static Caller named(String name) {
    return new Caller(name, Set.of(), 1);
  }
}
