package io.countersign.admin.internal.audit;

import io.countersign.deploy.audit.LogAudit;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogVerification;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of verifying a node's audit log.
 *
 * @param formerKey whether a record has replaced the key that sealed it
 * @param archived the end of its archived part, if the log is sound
 */
public record LogReport(LogAudit.Finding finding, boolean formerKey, Optional<LogHead> archived) {
  /** Verifies a log, as {@link LogAudit#audit} does. */
  public static LogReport of(Ring ring, Path folder, Optional<String> node, List<Path> witnesses)
      throws IOException {
    LogAudit.Finding finding = new LogAudit(ring).audit(folder, node, witnesses);
    boolean formerKey =
        ring.party(finding.node())
            .filter(party -> !party.serial().equals(finding.serial()))
            .isPresent();
    Optional<LogHead> archived =
        finding.result() instanceof LogVerification.Sound
            ? LogArchive.end(finding.folder().path())
            : Optional.empty();
    return new LogReport(finding, formerKey, archived);
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>(AuditText.lines(finding));
    archived.map(AuditText::archived).ifPresent(lines::add);
    if (formerKey) {
      lines.add(
          "This is not the current log of "
              + finding.node()
              + ": a record has replaced the key that sealed it.");
    }
    return lines;
  }

  public Map<String, Object> json() {
    Map<String, Object> result = new LinkedHashMap<>(AuditText.json(finding));
    result.put("formerKey", formerKey);
    archived.ifPresent(end -> result.put("archivedUpTo", AuditText.json(end)));
    return result;
  }
}
