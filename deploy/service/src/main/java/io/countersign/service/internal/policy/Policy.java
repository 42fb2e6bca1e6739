package io.countersign.service.internal.policy;

import io.countersign.service.internal.ServiceException;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A valid policy. Immutable. It denies every call that no rule allows. */
public final class Policy {
  private final String domain;
  private final long serial;
  private final SortedMap<String, Label> labels;
  private final List<Rule> rules;
  private final Map<Sentence, List<Rule>> bySentence;
  private final Map<Role, Callers> roles;
  private final LogonRules logon;
  private final DualControl control;
  private final Map<String, Product> products;

  Policy(
      String domain,
      long serial,
      Map<String, Label> labels,
      List<Rule> rules,
      Map<Role, Callers> roles,
      LogonRules logon,
      DualControl control,
      Map<String, Product> products) {
    this.domain = domain;
    this.serial = serial;
    this.labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    this.rules = List.copyOf(rules);
    this.bySentence = rules.stream().collect(Collectors.groupingBy(Rule::sentence));
    this.roles = Map.copyOf(roles);
    this.logon = logon;
    this.control = control;
    this.products = Map.copyOf(products);
  }

  public String domain() {
    return domain;
  }

  public long serial() {
    return serial;
  }

  /** Returns the labels by name. */
  public SortedMap<String, Label> labels() {
    return labels;
  }

  /** Returns the lowest version of a label that is not retired; 1 for an unknown label. */
  public int minVersion(String label) {
    Label found = labels.get(label);
    return found == null ? 1 : found.minVersion();
  }

  /** Returns all rules in the order of the file. */
  public List<Rule> rules() {
    return rules;
  }

  public LogonRules logon() {
    return logon;
  }

  public DualControl dualControl() {
    return control;
  }

  public List<Product> products() {
    return List.copyOf(products.values());
  }

  /**
   * Returns a product's terms.
   *
   * @throws ServiceException {@code no-product}
   */
  public Product product(String name) {
    Product product = products.get(name);
    if (product == null) {
      throw new ServiceException(
          403,
          "no-product",
          "the policy has no product "
              + Words.quoted(name)
              + ": check the name, or add it to 'products'");
    }
    return product;
  }

  /**
   * Returns the terms of a call.
   *
   * @throws ServiceException {@code denied}, in words that reveal nothing of the policy
   */
  public Decision decide(Caller caller, Sentence sentence) {
    return find(caller, sentence)
        .orElseThrow(() ->
            ServiceException.denied(
                "no rule lets "
                    + caller.name()
                    + " "
                    + sentence
                    + ": the policy's owner can see why with 'countersign service policy explain'"));
  }

  /** Returns the terms of a call, or nothing if it is denied. */
  public Optional<Decision> find(Caller caller, Sentence sentence) {
    for (Rule rule : bySentence.getOrDefault(sentence, List.of())) {
      if (rule.who().contains(caller)) {
        return Optional.of(rule.decision());
      }
    }
    return Optional.empty();
  }

  /** Returns the rules that apply to a caller, for listing or pre-fetching its keys. */
  public List<Rule> rulesOf(Caller caller) {
    return rules.stream().filter(rule -> rule.who().contains(caller)).toList();
  }

  /** Returns the caller's roles. The number of factors is not considered here. */
  public Set<Role> rolesOf(Caller caller) {
    Set<Role> held = EnumSet.allOf(Role.class);
    held.removeIf(role -> !roles.getOrDefault(role, Callers.NOBODY).contains(caller));
    return held;
  }
}
