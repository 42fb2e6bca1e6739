package io.countersign.protocol.internal.policy;

import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.request.FirstCertification;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request outside the signature formats to which its key is limited ({@link FileLimits}).
 * {@link Comparison} applies the same limits to approvals.
 */
final class FormatRule {
  private FormatRule() {}

  /**
   * @param content null if the caller lacks the bytes; then only the request's fields are checked
   * @throws Breach if the request is outside the limits
   */
  static void require(
      Ring ring,
      Ring.KeySet key,
      FileLimits limits,
      SigningRequest request,
      @Nullable Octets content) {
    RequestKind kind = RequestKind.of(request);
    if (kind == RequestKind.GRANT) {
      Breach.unless(
          !Comparison.isDemanded(limits, KeyType.of(key), /* enclosed= */ true),
          "its approvers must compare each file, so it takes no grant: add a key with --unattended, or run 'countersign key limits %s --compare digests' ('optional' for minisign, and for OpenPGP with Ed25519)"
              .formatted(key.name()));
    } else if (OwnRequests.isClaimed(request)) {
      OwnStatements.require(ring, key, limits.group(), request, content);
    } else if (kind.signsFiles()) {
      requireFile(ring, key, limits, request, content);
    }
  }

  private static void requireFile(
      Ring ring,
      Ring.KeySet key,
      FileLimits limits,
      SigningRequest request,
      @Nullable Octets content) {
    FileSubject subject = request.subject();
    String format = subject == null ? FormatGroup.RAW.label() : subject.format();
    Map<String, String> parameters = subject == null ? Map.of() : subject.parameters();
    String name = "'" + (subject == null ? request.name() : subject.name()) + "'";
    FormatGroup group = limits.group();
    Breach.unless(
        FormatGroup.of(format, parameters).equals(Optional.of(group)),
        "%s is asked for as %s, and the key signs only as %s"
            .formatted(
                name,
                group.formats().contains(format) ? format + " without attributes" : format,
                String.join(" or ", group.formats())));
    Breach.unless(
        limits.permits(parameters), name + " is not for " + String.join(" or ", limits.rules()));
    // Devices do not know an imported key's date, so only a rule can fix its fingerprint.
    if (group == FormatGroup.OPENPGP && !key.record().imported()) {
      Breach.unless(
          FirstCertification.fingerprint(key.verificationKey(), ring.added(key))
              .hex()
              .equalsIgnoreCase(parameters.get(FileLimits.FINGERPRINT)),
          name + " names another OpenPGP fingerprint than the key's");
    }
    Breach.unless(
        content == null
            || new FormatTemplate(format, parameters, request.algorithm()).fits(group, content),
        "the bytes for %s are not those of the format %s".formatted(name, format));
  }
}
