package io.countersign.deploy.doctor.internal;

import io.countersign.admin.internal.hosts.site.UnitReport;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.DeviceToken;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the commands that {@code doctor} advises for a site's node whose files are outdated,
 * rolled back or lost.
 */
record HostCures(Ring ring, RingFolder folder, String node) {
  private static final String IF_CURRENT =
      "an administrator's 'countersign backup list' shows its backup as current";
  private static final String IF_STALE = "that backup is stale, or no file of it is left";
  private static final Step WELCOME = Step.run("node", "welcome").at("administrator");

  private Step systemctl(String verb) {
    return Step.system("systemctl", verb, UnitReport.NODE + node).at(node);
  }

  private Step here(List<String> words) {
    return Step.run(words.toArray(String[]::new)).asRoot().at(node);
  }

  List<Step> catchUp() {
    return List.of(
        WELCOME, here(List.of("node", "install", ring.name() + ".welcome")), systemctl("restart"));
  }

  /**
   * Returns the steps that move the node's remaining files aside, and then restore its backup or
   * else give it new keys.
   */
  List<Step> replaceFiles() {
    TokensAndBackups kept =
        safeguards(
            folder.nodeNames().stream()
                .filter(one -> Files.exists(folder.node(one).path().resolve(Protection.FILE)))
                .toList(),
            DeviceToken.UNKNOWN);
    List<Step> steps = new ArrayList<>();
    moveAside().forEach(step -> steps.add(step.in(Stage.REPAIR)));
    List<Step> rebuild = Rebuilding.steps(kept, node);
    if (rebuild.isEmpty()) {
      rebuild = List.of(Cures.REVIEW);
    }
    if (kept.backup(node).isEmpty()) {
      steps.addAll(rebuild);
      return steps;
    }
    // This host may have missed a refresh, and has no current receipts.
    new Restoring(kept)
        .afterLoss(node, other -> !Files.exists(folder.node(other).path()))
        .forEach(step -> steps.add(step.given(IF_CURRENT)));
    rebuild.forEach(step -> steps.add(step.onlyIf(IF_STALE).in(Stage.FALLBACK)));
    return steps;
  }

  /**
   * Returns the steps for nodes whose token is lost. A device without a backup is left running,
   * because only the ring knows whether its open shares are needed.
   */
  List<Step> afterTokenLoss(List<String> nodes) {
    TokensAndBackups kept = safeguards(nodes, DeviceToken.label(TokenProblem.REPLACED));
    if (kept.backup(node).isEmpty()) {
      return ring.keysOf(node).isEmpty() ? replaceFiles() : List.of(Cures.REVIEW);
    }
    return new Restoring(kept).inPlace(node, nodes::contains);
  }

  private TokensAndBackups safeguards(List<String> withToken, String state) {
    return new TokensAndBackups(
        ring,
        withToken.stream().map(one -> TokensAndBackups.token(one, state)).toList(),
        Optional.empty());
  }

  private List<Step> moveAside() {
    List<Step> steps = new ArrayList<>(List.of(systemctl("stop")));
    if (Files.exists(folder.node(node).path())) {
      Path aside = folder.node(node).path().resolve("../../" + node + ".old").normalize();
      steps.add(
          Step.system(
                  "runuser",
                  "-u",
                  SystemPlace.PACKAGED.user(),
                  "--",
                  "mv",
                  "-T",
                  "--backup=numbered",
                  folder.node(node).path().toString(),
                  aside.toString())
              .at(node));
    }

    return steps;
  }
}
