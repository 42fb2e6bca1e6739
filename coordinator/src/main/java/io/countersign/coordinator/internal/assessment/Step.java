package io.countersign.coordinator.internal.assessment;

import java.util.List;
import java.util.stream.Collectors;

/**
 * One step of a cure: a command, or something to do by hand.
 *
 * @param command the words after {@code countersign}. The operator fills in those in capitals
 * @param action what to do, if there is no command
 * @param node the node on whose machine to do it; empty for any machine of an administrator
 * @param approvers who must approve it, such as {@code the administrators}; may be empty
 * @param condition when it is needed, such as {@code its directory is lost}; empty for always
 */
public record Step(
    List<String> command, String action, String node, String approvers, String condition) {
  public Step {
    command = command.stream().map(Finding::printable).toList();
    action = Finding.printable(action);
  }

  public static Step run(String... command) {
    return new Step(List.of(command), "", "", "", "");
  }

  public static Step byHand(String action) {
    return new Step(List.of(), action, "", "", "");
  }

  public Step at(String node) {
    return new Step(command, action, node, approvers, condition);
  }

  public Step approvedBy(String approvers) {
    return new Step(command, action, node, approvers, condition);
  }

  public Step onlyIf(String condition) {
    return new Step(command, action, node, approvers, condition);
  }

  /** Returns this step as a change of the ring's record. */
  public Step administered() {
    return approvedBy("the administrators");
  }

  /** Returns the command as a shell takes it, or the action. */
  public String line() {
    return command.isEmpty()
        ? action
        : command.stream().map(Step::quoted).collect(Collectors.joining(" ", "countersign ", ""));
  }

  /** Returns where it is done and who approves, in parentheses after a space; or nothing. */
  public String remark() {
    String where = node.isEmpty() ? "" : "on the machine of " + node;
    String who = approvers.isEmpty() ? "" : "approved by " + approvers;
    String both = where.isEmpty() || who.isEmpty() ? where + who : where + ", " + who;
    return both.isEmpty() ? "" : " (" + both + ")";
  }

  String phrase() {
    return (condition.isEmpty() ? "" : "if " + condition + ", ")
        + (command.isEmpty() ? action : "run '" + line() + "'")
        + remark();
  }

  private static String quoted(String word) {
    return word.matches("[\\w@%+=:,./-]+")
        ? word
        : "\"" + word.replaceAll("[\"$`\\\\]", "\\\\$0") + "\"";
  }
}
