package io.countersign.assessment.internal;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One step of a cure: a command, or something to do by hand.
 *
 * @param command the words after {@code countersign}. The operator fills in those in capitals
 * @param action what to do, if there is no command
 * @param node the node on whose machine to do it; empty for any machine of an administrator
 * @param approvers who must approve it, such as {@code the administrators}; may be empty
 * @param condition when it is needed, such as {@code its directory is lost}; empty for always
 * @param shell the whole command as it is typed there; empty for a step by hand
 * @param irreversible why it cannot be undone; empty if it can
 * @param procedure names the steps of one stage that a plan takes from a single cure; may be empty
 */
@JsonIgnoreProperties(value = "on", allowGetters = true)
public record Step(
    List<String> command,
    String action,
    String node,
    String approvers,
    String condition,
    String shell,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String irreversible,
    @JsonIgnore Stage stage,
    @JsonIgnore String procedure) {
  private static final String ADMINISTRATORS = "the administrators";
  private static final String SUDO = "sudo ";

  public Step {
    command = command.stream().map(Finding::printable).toList();
    action = Finding.printable(action);
    shell = Finding.printable(shell);
    irreversible = Finding.printable(irreversible);
  }

  public Step(
      List<String> command,
      String action,
      String node,
      String approvers,
      String condition,
      String shell) {
    this(command, action, node, approvers, condition, shell, "", Stage.OTHER, "");
  }

  /** Reads the fields that the API sends. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static Step read(JsonNode json) {
    List<String> command = new ArrayList<>();
    json.path("command").forEach(word -> command.add(word.asText()));
    return new Step(
            command,
            json.path("action").asText(),
            json.path("node").asText(),
            json.path("approvers").asText(),
            json.path("condition").asText(),
            json.path("shell").asText())
        .irreversibleBecause(json.path("irreversible").asText());
  }

  public static Step run(String... command) {
    return new Step(List.of(command), "", "", "", "", typed("countersign", List.of(command)));
  }

  /** Returns a step that runs another program as root, such as {@code systemctl}. */
  public static Step system(String program, String... arguments) {
    String shell = SUDO + typed(program, List.of(arguments));
    return new Step(List.of(), "run '" + shell + "'", "", "", "", shell);
  }

  /** Returns a step that renames one of the user's own files. */
  public static Step rename(String from, String to) {
    String shell = typed("mv", List.of(from, to));
    return new Step(List.of(), "run '" + shell + "'", "", "", "", shell);
  }

  public static Step byHand(String action) {
    return new Step(List.of(), action, "", "", "", "");
  }

  /** Returns this step as one to take on the machine of a node or person. */
  public Step at(String node) {
    return new Step(
        command, action, node, approvers, condition, shell, irreversible, stage, procedure);
  }

  public Step approvedBy(String approvers) {
    return new Step(
        command, action, node, approvers, condition, shell, irreversible, stage, procedure);
  }

  /** Returns this step under a condition, which replaces any that it had. */
  public Step onlyIf(String condition) {
    return new Step(
        command, action, node, approvers, condition, shell, irreversible, stage, procedure);
  }

  /** Returns this step under a further condition, which is read before its own. */
  public Step given(String outer) {
    return onlyIf(condition.isEmpty() ? outer : outer + ", and " + condition);
  }

  /** Returns this step as one that cannot be undone, with the reason. */
  public Step irreversibleBecause(String irreversible) {
    return new Step(
        command, action, node, approvers, condition, shell, irreversible, stage, procedure);
  }

  /** Returns this step with its place in the plan. */
  public Step in(Stage stage) {
    return in(stage, procedure);
  }

  public Step in(Stage stage, String procedure) {
    return new Step(
        command, action, node, approvers, condition, shell, irreversible, stage, procedure);
  }

  /** Returns true if a plan that has the other step does not need this one. */
  public boolean repeats(Step other) {
    return stage == other.stage
        && procedure.equals(other.procedure)
        && (!procedure.isEmpty() || (node.equals(other.node) && line().equals(other.line())));
  }

  /** Returns this step as a change of the ring's record, which the administrators must approve. */
  public Step administered() {
    return approvedBy(ADMINISTRATORS);
  }

  /** Returns this step as it is typed on a host whose nodes systemd runs. */
  public Step asRoot() {
    return shell.isEmpty() || shell.startsWith(SUDO)
        ? this
        : new Step(
            command,
            action,
            node,
            approvers,
            condition,
            SUDO + shell,
            irreversible,
            stage,
            procedure);
  }

  /**
   * Returns the party on whose machine it is typed, or {@code administrator}; empty for the machine
   * that shows it.
   */
  @JsonProperty
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public String on() {
    return node.isEmpty() && !approvers.isEmpty() && !shell.startsWith(SUDO)
        ? "administrator"
        : node;
  }

  /** Returns the command as a shell takes it, or the action. */
  public String line() {
    return shell.isEmpty() ? action : shell;
  }

  /**
   * Returns where it is done, who approves and any warning, in parentheses after a space; or
   * nothing.
   */
  public String remark() {
    String where = node.isEmpty() ? "" : "on the machine of " + node;
    String who = approvers.isEmpty() ? "" : "approved by " + approvers;
    String warning = irreversible.isEmpty() ? "" : "CANNOT BE UNDONE: " + irreversible;
    String all =
        Stream.of(where, who, warning)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(", "));
    return all.isEmpty() ? "" : " (" + all + ")";
  }

  /** Returns the step as part of a sentence, with its condition and remark. */
  public String phrase() {
    return (condition.isEmpty() ? "" : "if " + condition + ", ")
        + (command.isEmpty() ? action : "run '" + line() + "'")
        + remark();
  }

  private static String typed(String program, List<String> arguments) {
    return Stream.concat(Stream.of(program), arguments.stream().map(Step::quoted))
        .collect(Collectors.joining(" "));
  }

  private static String quoted(String word) {
    return word.matches("[\\w@%+=:,./-]+")
        ? word
        : "\"" + word.replaceAll("[\"$`\\\\]", "\\\\$0") + "\"";
  }
}
