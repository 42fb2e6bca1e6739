package io.countersign.service.internal.ops;

import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyHandle;
import io.countersign.service.internal.keys.KeyInfo;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Label;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.RetiredRoots;
import java.security.PublicKey;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds a call's keys. No key is fetched for a label or mechanism that its rule does not accept.
 */
final class Keys {
  private static final List<KeyInfo.State> TRIAL_ORDER =
      List.of(KeyInfo.State.CURRENT, KeyInfo.State.NEW, KeyInfo.State.OLD);

  /** A key, and the only mechanism that it serves. */
  record Version(KeyHandle handle, Mechanism mechanism) {
    static Version of(KeyHandle handle) {
      return new Version(handle, Mechanism.named(handle.mechanism()).orElseThrow());
    }

    String uid() {
      return handle.uid();
    }

    PublicKey publicKey() {
      return handle.publicKey().orElseThrow();
    }
  }

  private final KeyServer server;

  Keys(KeyServer server) {
    this.server = server;
  }

  /** Returns the key for the call's output. */
  Version current(Call call) {
    Version key =
        Version.of(
            server.current(
                KeyLabels.of(call.policy(), call.outgoing().label()), call.caller().name()));
    call.used(key.uid(), key.mechanism());
    return key;
  }

  /** Returns the key that incoming data names. */
  Version named(Call call, Header header) {
    header.requireFor(call);
    Optional<String> name = KeyInfo.labelOf(header.kid());
    Label label =
        call.incoming().labels().stream()
            .filter(one -> name.equals(Optional.of(one.name())) && one.accepts(header.mechanism()))
            .findFirst()
            .orElseThrow(() -> new Rejected("the rule does not accept the label or mechanism"));
    var stored = KeyLabels.of(call.policy(), label);
    var former = stored.with(header.mechanism().toString(), KeyLabels.type(header.mechanism()));
    String caller = call.caller().name();
    KeyHandle handle =
        server
            .find(stored, header.kid(), caller)
            .or(() ->
                server.recover(
                    former, header.kid(), caller, seen -> allowsRetiredRoot(label, seen)))
            .orElseThrow(() ->
                server.isOfRetiredRoot(former, header.kid())
                    ? retiredRoot(call, label, header)
                    : missing(call, header));
    if (!handle.mechanism().equals(header.mechanism().toString())) {
      throw new Rejected("the key has another mechanism");
    }
    call.used(handle.uid(), header.mechanism());
    return new Version(handle, header.mechanism());
  }

  private static boolean allowsRetiredRoot(Label label, boolean seen) {
    return switch (label.retiredRoots()) {
      case NONE -> false;
      case SEEN -> seen;
      case ALL -> true;
    };
  }

  private ServiceException retiredRoot(Call call, Label label, Header header) {
    if (label.retiredRoots() != RetiredRoots.NONE) {
      server.miss(header.kid());
    }
    call.rejected(new Rejected("the key is of a retired root key"));
    return new ServiceException(
        422,
        "key-missing",
        "the data names the key %s, which only a retired root key gives: keep the data, and %s"
            .formatted(
                header.kid(),
                label.mechanism().kind() == Mechanism.Kind.ENCRYPTION
                    ? "set 'retired-roots = all' for the label %s in the policy until it is rewrapped"
                        .formatted(label.name())
                    : "restore a backup of the store that has the key, or sign the data again"));
  }

  /**
   * Tells a lost key from a wrong UID. Where a UID cannot show which it is, a decryption names the
   * key, and a signature is invalid.
   */
  private RuntimeException missing(Call call, Header header) {
    Rejected reason = new Rejected("the label has no such key");
    if (!server.hasIssued(header.kid())
        && !(header.mechanism().kind() == Mechanism.Kind.ENCRYPTION && server.hasUntaggedKeys())) {
      return reason;
    }
    if (server.hasIssued(header.kid())) {
      server.miss(header.kid());
    }
    call.rejected(reason);
    return new ServiceException(
        422,
        "key-missing",
        ("the data names the key %s, which this service's store lacks and the ring cannot derive:"
                + " keep the data, and have an operator run 'countersign service status'")
            .formatted(header.kid()));
  }

  /** Returns the keys to try on unmanaged data. */
  List<Version> candidates(Call call) {
    return accepted(call.policy(), call.caller(), call.incoming().label());
  }

  /** Returns the versions whose mechanism the label accepts: current, new, then old. */
  List<Version> accepted(Policy policy, Caller caller, Label label) {
    return server.all(KeyLabels.of(policy, label), caller.name()).stream()
        .filter(key -> Mechanism.named(key.mechanism()).filter(label::accepts).isPresent())
        .sorted(Comparator.comparingInt(key -> TRIAL_ORDER.indexOf(key.info().state())))
        .map(Version::of)
        .toList();
  }
}
