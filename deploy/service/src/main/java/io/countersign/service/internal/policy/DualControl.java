package io.countersign.service.internal.policy;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The policy's block {@code dual-control}: the settings and imports that the ring has approved.
 *
 * @param approved the entries of each subject that is under dual control
 * @param certificateAlone the operators who need no second factor; absent if none needs one
 */
public record DualControl(Map<Subject, Set<String>> approved, Optional<Callers> certificateAlone) {
  /** The terms of a policy without the block. */
  public static final DualControl NONE = new DualControl(Map.of(), Optional.empty());

  public static final String CERTIFICATE_ALONE = "certificate-alone";

  /** The entry of a node that does not forward its log. */
  public static final String NO_SYSLOG = "none";

  /** A list of the block. */
  public enum Subject {
    MODULES,
    USERS,
    SYSLOG,
    IMPORTS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static DualControl read(Block block, Definitions defined) {
    Map<Subject, Set<String>> approved = new EnumMap<>(Subject.class);
    for (Subject subject : Subject.values()) {
      String key = subject.toString();
      if (block.has(key)) {
        List<String> entries = block.texts(key);
        for (String entry : entries) {
          if (!entry.matches(".+ [0-9a-f]{64}")
              && !(subject == Subject.SYSLOG && entry.equals(NO_SYSLOG))) {
            block.problem(
                key,
                Words.quoted(entry)
                    + " is no entry: copy it from 'countersign service status', or from the refusal of an import");
          }
        }
        if (subject == Subject.SYSLOG && entries.isEmpty()) {
          block.problem(key, "an empty list would seal every service: name a collector, or none");
        }
        approved.put(subject, Set.copyOf(entries));
      }
    }
    Optional<Callers> alone =
        block.has(CERTIFICATE_ALONE)
            ? Optional.of(defined.callers(block, CERTIFICATE_ALONE, block.texts(CERTIFICATE_ALONE)))
            : Optional.empty();
    block.close();
    return new DualControl(Map.copyOf(approved), alone);
  }

  /**
   * Returns an entry: a summary that approvers can read, and a hash of it and of the details.
   * Policies store entries, so their form must not change.
   */
  public static String entry(String summary, List<X509Certificate> authorities, String... details) {
    List<String> encoded = authorities.stream().map(DualControl::hex).sorted().toList();
    byte[] all = Json.write(List.of(summary, encoded, List.of(details)));
    return summary.replaceAll("[^\\w .,:=/@\\[\\]-]", "?") + " " + Octets.of(all).sha256().hex();
  }

  private static String hex(X509Certificate certificate) {
    try {
      return Octets.of(certificate.getEncoded()).hex();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate cannot be encoded", e);
    }
  }

  /** Returns true if the entry is approved, or its subject is not under dual control. */
  public boolean allows(Subject subject, String entry) {
    Set<String> entries = approved.get(subject);
    return entries == null || entries.contains(entry);
  }

  public boolean needsSecondFactor(Caller operator) {
    return operator.factors() < 2
        && certificateAlone.filter(exempt -> !exempt.contains(operator)).isPresent();
  }
}
