package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.findings.ProtectionFindings;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.node.DeviceToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Remembers on a requester's machine which devices have reported a PKCS#11 token (an HSM), so that
 * {@code status} can warn if one is gone. The ring's configuration does not list tokens, and a
 * device that is rebuilt without one does not know that it had one.
 */
public record SeenTokens(RingFolder folder) {
  public Path file() {
    return folder.path().resolve("tokens.seen");
  }

  /** Adds these reports, and returns the names of all devices that have or had a token. */
  public Set<String> with(List<DeviceToken> reported) {
    Set<String> all = new TreeSet<>();
    reported.stream().map(DeviceToken::device).filter(Name::isValid).forEach(all::add);
    try {
      List<String> stored = Files.exists(file()) ? Files.readAllLines(file()) : List.of();
      stored.stream().filter(Name::isValid).forEach(all::add);
      if (!stored.containsAll(all)) {
        PrivateFiles.replace(file(), String.join("\n", all) + "\n");
      }
      return all;
    } catch (IOException readOnlyOrDamaged) {
      return all; // Only advice depends on the file.
    }
  }

  /** Returns a finding if no device has a token any more. */
  public List<Finding> findings(Facts facts) {
    Set<String> had =
        with(facts.reports().flatMap(Facts.Reports::signs).orElse(SignsOfLife.NONE).deviceTokens());
    return ProtectionFindings.ofFormerTokens(facts, had, file()).stream().toList();
  }
}
