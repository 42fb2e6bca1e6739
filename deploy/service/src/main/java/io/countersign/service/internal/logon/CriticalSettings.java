package io.countersign.service.internal.logon;

import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.DualControl;
import io.countersign.service.internal.policy.DualControl.Subject;
import io.countersign.service.internal.policy.Policy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A node's logon modules, users and syslog collector, and the policy's terms for them.
 *
 * @param syslog the collector's {@link DualControl#entry}
 * @param control throws a {@link ServiceException} while no policy is in force
 */
public record CriticalSettings(LogonConfig logon, String syslog, Supplier<DualControl> control) {
  /**
   * A node's standing under dual control.
   *
   * @param uncontrolled the settings that the policy's block lacks, as lines to add to it
   * @param problems what does not work because it is not approved or not readable
   * @param singleFactor the operators whom the policy exempts from a second factor
   */
  public record Report(
      List<String> uncontrolled, List<String> problems, List<String> singleFactor) {}

  /** Returns the reason why the node must be sealed under a policy, if any. */
  public Optional<String> objection(Policy policy) {
    return policy.dualControl().allows(Subject.SYSLOG, syslog)
        ? Optional.empty()
        : Optional.of(
            "the policy does not approve its syslog setting: see 'countersign service status'");
  }

  /** Returns the policy, unless the node must be sealed under it. */
  public Policy require(Policy policy) {
    Optional<String> why = objection(policy);
    if (why.isPresent()) {
      throw new ServiceException(503, "sealed", why.get());
    }
    return policy;
  }

  void requireModule(String prefix) {
    if (!control.get().allows(Subject.MODULES, logon.entries().getOrDefault(prefix, ""))) {
      throw Failures.unapprovedModule(prefix);
    }
  }

  void requireUser(String entry) {
    if (!control.get().allows(Subject.USERS, entry)) {
      throw ServiceException.denied(
          "the policy does not approve this user's password and groups: an operator sees the entry to add with 'countersign service status'");
    }
  }

  public Report report() {
    DualControl terms = control.get();
    List<String> uncontrolled = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (Subject subject : Subject.values()) {
      try {
        List<String> entries = entries(subject);
        if (!terms.approved().containsKey(subject)) {
          uncontrolled.add(
              entries.stream()
                  .map(entry -> '"' + entry + '"')
                  .collect(Collectors.joining(", ", subject + " = [", "]")));
        }
        entries.stream()
            .filter(entry -> !terms.allows(subject, entry))
            .map(entry ->
                "\"%s\" is not approved: add it to '%s' in the policy's dual-control, or undo the change"
                    .formatted(entry, subject))
            .forEach(problems::add);
      } catch (IOException e) {
        problems.add(
            "the user file cannot be read: run 'countersign service user list' on its machine");
      }
    }
    Set<String> exempt = new TreeSet<>();
    terms
        .certificateAlone()
        .ifPresentOrElse(
            callers -> {
              exempt.addAll(callers.names());
              callers.groups().forEach(group -> exempt.add("group:" + group));
            },
            () -> uncontrolled.add(DualControl.CERTIFICATE_ALONE + " = []"));
    return new Report(uncontrolled, problems, List.copyOf(exempt));
  }

  private List<String> entries(Subject subject) throws IOException {
    return switch (subject) {
      case MODULES -> List.copyOf(logon.entries().values());
      case USERS ->
          logon.usersFile().isEmpty()
              ? List.of()
              : UserFile.read(logon.usersFile().get()).entrySet().stream()
                  .map(user -> UserFile.entry(user.getKey(), user.getValue()))
                  .toList();
      case SYSLOG -> List.of(syslog);
      case IMPORTS -> List.of();
    };
  }
}
