package io.countersign.service.internal.policy;

import java.util.Set;

/**
 * A set of callers.
 *
 * @param names callers with their prefixes
 * @param groups groups that a logon module reports, with their prefixes
 */
public record Callers(Set<String> names, Set<String> groups) {
  public static final Callers NOBODY = new Callers(Set.of(), Set.of());

  public Callers {
    names = Set.copyOf(names);
    groups = Set.copyOf(groups);
  }

  public boolean contains(Caller caller) {
    return names.contains(caller.name()) || groups.stream().anyMatch(caller.groups()::contains);
  }
}
