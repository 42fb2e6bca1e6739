package io.countersign.assessment.internal;

import io.countersign.assessment.internal.GroupModel.Fault;
import io.countersign.assessment.internal.SiteModel.Node;
import io.countersign.assessment.internal.SiteModel.Store;
import io.countersign.assessment.internal.SiteModel.Token;
import io.countersign.protocol.testing.TestRing;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Does all that {@code status} prints for a {@link SiteModel}, without judgement. Like a person, it
 * reads the words of conditions and of steps by hand. It refuses a condition that it cannot decide.
 */
final class LiteralOperator {
  private final SiteModel model;
  private final SiteCommands commands;
  private final Set<String> withoutStore = new HashSet<>();

  LiteralOperator(SiteModel model) {
    this.model = model;
    this.commands = new SiteCommands(model);
  }

  /**
   * Returns the steps whose conditions hold now, given the subject under which they are printed.
   */
  List<Step> applicable(String subject, List<Step> steps) {
    return steps.stream()
        .filter(step ->
            Stream.of(step.condition().split("; or "))
                .anyMatch(all ->
                    meant(String.join(" ", all, subject, step.node(), step.procedure())).stream()
                        .anyMatch(node ->
                            Stream.of(all.split(", and ")).allMatch(one -> holds(one, node)))))
        .toList();
  }

  /** Returns the first node that a text names, or else all. */
  private List<Node> meant(String text) {
    return Stream.of(text.split("[ ,']+"))
        .filter(word -> model.ring.party(word).isPresent())
        .findFirst()
        .map(name -> List.of(model.node(name)))
        .orElseGet(model::nodes);
  }

  private boolean holds(String condition, Node node) {
    if (condition.matches("the card of \\S+ is stolen")) {
      return false;
    }
    return switch (condition) {
      case "", "the danger is over", "this lasts" -> true;
      case "it cannot go on",
          "a file exists and is still unconfirmed",
          "the other devices are restored" ->
          false;
      case "its directory is lost" -> !node.hasFiles && !node.isNew;
      case "its directory still exists", "it is installed" -> node.hasFiles;
      case "it is not installed yet" -> node.isNew;
      case "the token's key is lost", "it waits for its token" ->
          node.token == Token.LOST && node.hasFiles;
      case "its directory or its token's key is lost" -> !node.opensFiles() && !node.isNew;
      case "it does not stay up", "it stays down, as when it waits for a token" ->
          !node.opensFiles();
      case "a copy of it exists" -> node.backups().anyMatch(model::restores);
      case "no copy of it exists", "no file of it is left" ->
          node.backups().noneMatch(model::restores);
      case "the coordinator was restored" -> model.node(TestRing.COORDINATOR).ticket.isPresent();
      case "it runs" -> node.runs;
      case "no silent coordinator can be brought back" ->
          model.group.members().stream()
              .filter(one -> !one.runs || one.fault == Fault.FIREWALL)
              .noneMatch(one -> one.hasFiles || one.backups().anyMatch(model::restores));
      case "its store works" -> model.store == Store.WORKS;
      case "its host renews no backups yet" -> !model.renewingHosts.contains(node.host);
      case "no other host needs a restore" ->
          model.nodes().stream().allMatch(one -> one.opensFiles() || one.host.equals(node.host));
      default -> throw new SiteCommands.Refused("cannot tell if " + condition);
    };
  }

  void carryOut(Step step) {
    if (!step.command().isEmpty()) {
      List<String> words = new ArrayList<>(step.command());
      if (words.contains("restore") && withoutStore.contains(step.node())) {
        words.removeAll(List.of("--via", "COMMAND"));
      }
      commands.run(step.node(), words);
      return;
    }
    if (step.shell().startsWith("sudo systemctl ")) {
      Node node = model.node(step.shell().replaceFirst(".*@", ""));
      node.runs = !step.shell().contains(" stop ") && (node.runs || node.opensFiles());
    } else if (model.store == Store.FULL && step.action().contains("make room")) {
      model.store = Store.WORKS;
    } else if (step.action().contains("leave out --via")
        && model.node(step.node()).onHost.isPresent()) {
      withoutStore.add(step.node());
    } else if (model.ring.party(step.node()).isPresent()
        && mends(step.action(), model.node(step.node()).fault)) {
      model.node(step.node()).fault = Fault.NONE;
    }
    model.settle();
  }

  private static boolean mends(String action, Fault fault) {
    return switch (fault) {
      case NONE -> false;
      case FIREWALL -> action.contains("firewall");
      case CLOCK -> action.contains("correct its clock");
      case DATABASE -> action.contains("remove coordinator.database");
    };
  }
}
