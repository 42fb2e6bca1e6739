package io.countersign.admin.internal.changes.party;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Applies {@code --token} for the commands that create signing devices or approvers' nodes. It sets
 * up the PKCS#11 token before a node generates its secrets, so that none is ever written
 * unencrypted.
 */
public record FirstToken(Optional<TokenChoice> choice, Listener listener) {
  public static final FirstToken NONE = new FirstToken(Optional.empty(), Listener.SILENT);

  /** Returns true if a node of this role has secrets that a token protects. */
  public static boolean protects(Role role) {
    return role == Role.DEVICE || role == Role.AGENTS;
  }

  /**
   * Returns the refusal of a command that would write plain secrets in place of protected ones.
   *
   * @param protection the protection that would be lost, as a clause
   */
  public static AdminException missing(String protection) {
    return new AdminException(
        Reason.REFUSED,
        protection
            + ", and this would write secrets as plain files: add --token URI --token-pin-file PINFILE, or accept plain files with --without token");
  }

  /** Refuses a token that would protect none of these nodes. */
  public void requireUse(List<Role> roles) {
    if (choice.isPresent() && roles.stream().noneMatch(FirstToken::protects)) {
      throw new AdminException(
          Reason.LOCAL,
          "--token protects the keys of a new device or approvers' node, and this command makes none: leave it out. For an existing node, run 'countersign node protect'");
    }
  }

  /**
   * Finds or makes a node's key on the token, and has it protect the secrets that a directory will
   * get.
   */
  public void enrol(Path folder, String node, Role role) throws IOException {
    if (choice.isPresent() && protects(role)) {
      choice.get().enrol(PrivateFiles.folder(folder), node);
      requireProtected(folder, node, role);
    }
  }

  /**
   * Says that a later node is about to get plain keys. Its host cannot tell what its peers use, so
   * the administrator's command checks the join request.
   */
  void warnIfPlain(Path folder, String node, Role role) {
    if (choice.isEmpty() && protects(role)) {
      listener.progress(
          "%s gets no token, so its secrets will be plain files. If the ring uses tokens, do not send the request: delete it and %s, and repeat this command with --token URI --token-pin-file PINFILE"
              .formatted(node, folder));
    }
  }

  /**
   * Checks that the token works for a node, before other hosts depend on it. Leaves only the node's
   * key on the token.
   */
  public void rehearse(String node, Role role) throws IOException {
    if (choice.isPresent() && protects(role)) {
      choice.get().prove(node, /* generate= */ true);
    }
  }

  /**
   * Refuses keys that an earlier run generated without a token, and otherwise names their token.
   */
  public void requireProtected(Path folder, String node, Role role) throws IOException {
    if (choice.isEmpty() || !protects(role)) {
      return;
    }
    Optional<Protection> protection = Protection.of(folder);
    if (protection.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "an earlier run wrote the keys of %s without a token, in %s: continue without --token, and run 'countersign node protect %s' once it is installed"
              .formatted(node, folder, node));
    }
    listener.progress(
        node + ": its secrets open only with token " + protection.get().key().description());
  }
}
