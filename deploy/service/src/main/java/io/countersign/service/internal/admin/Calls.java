package io.countersign.service.internal.admin;

import io.countersign.assessment.internal.Finding;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.keys.EngineStatus;
import io.countersign.service.internal.node.Status;
import java.util.List;

/** The JSON bodies of the operators' API. Every field is required; an unused text is empty. */
public final class Calls {
  /** The start of every path. */
  public static final String PREFIX = "/v1/admin/";

  private Calls() {}

  /**
   * The service as one caller sees it.
   *
   * @param may the last parts of the paths that the caller may use
   */
  public record State(
      Status service, Audit.Trail audit, String caller, List<String> roles, List<String> may) {}

  /**
   * @param rootVersion the version of the root key that seals the store, or 0 if it is not known
   * @param beforeFinish why the earlier root keys should not be retired yet
   */
  public record Findings(List<Finding> findings, int rootVersion, List<Finding> beforeFinish) {}

  /** One version of a label. */
  public record Key(
      String uid,
      String label,
      int version,
      String state,
      String mechanism,
      String created,
      boolean imported) {}

  public record Keys(List<Key> keys) {}

  public record Engines(List<EngineStatus> engines) {}

  public record PolicyText(long serial, String sha256, String text) {}

  /** Lines of the audit log, newest first. */
  public record Entries(List<String> lines) {}

  public record Rotate(String label) {}

  /**
   * @param recipient the SHA-256 of the recipient's public key; empty if the record names only one
   */
  public record Export(String label, int version, String recipient) {}

  public record Exported(String jwe) {}

  public record Import(String label, String jwe) {}

  public record Invite(String name) {}

  /** The link holds a secret. */
  public record Invitation(String name, String link, String expires) {}

  record Password(String name, String password, String invitation) {
    @Override
    public String toString() {
      return "Password[redacted]";
    }
  }

  /**
   * The second step of a sign-in.
   *
   * @param totpSecret a new secret, if an invitation was shown
   * @param credentials the ids of the operator's passkeys
   */
  record Question(
      String ticket,
      String challenge,
      String rpId,
      List<String> credentials,
      String totpSecret,
      String totpUri,
      String userId) {
    @Override
    public String toString() {
      return "Question[redacted]";
    }
  }

  /**
   * @param kind {@code totp} or {@code passkey}
   */
  record Answer(String ticket, String kind, String response) {}

  record SignedIn(String token) {}
}
