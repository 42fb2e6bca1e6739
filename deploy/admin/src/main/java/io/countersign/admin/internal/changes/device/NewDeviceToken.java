package io.countersign.admin.internal.changes.device;

import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.hosts.survey.SeenTokens;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a ring that uses HSMs from getting a device whose shares are plain files, unless the
 * administrator accepts that. A join request's statement guards against a mistake, and proves
 * nothing.
 *
 * @param local the token for devices that the command creates on this machine
 * @param acceptsPlain true to admit a device that has no token
 */
public record NewDeviceToken(FirstToken local, boolean acceptsPlain) {
  /**
   * Returns the devices that have a token, so that a new device needs one too.
   *
   * @param replaced the device whose place it takes; without one, it is compared with all
   */
  static List<String> peers(RingUpdater updater, Optional<String> replaced)
      throws InterruptedException {
    return new SeenTokens(updater.folder())
        .with(updater.session().api().signs().deviceTokens()).stream()
            .filter(one -> replaced.map(one::equals).orElse(!updater.ring().revokes(one)))
            .toList();
  }

  /** Refuses to create a device here without a token, if its {@link #peers} have one. */
  void requireForLocal(List<String> peers) {
    if (!acceptsPlain && !peers.isEmpty() && local.choice().isEmpty()) {
      throw FirstToken.missing(Names.listed(peers) + " had a token");
    }
  }

  /** Refuses a join request without a token, if its device's {@link #peers} have one. */
  void requireIn(JoinRequest device, List<String> peers) {
    // A device that brings a join request has made its keys, so --token would protect nothing here.
    local.requireUse(List.of());
    if (!acceptsPlain && !peers.isEmpty() && !device.hasToken()) {
      throw Names.refused(
          "%1$s had a token, but the request of %2$s names none, so its shares would be plain files. On its host, delete the directory joining/%2$s and the request, and repeat the command with --token URI --token-pin-file PINFILE. Or accept plain files here with --without token"
              .formatted(Names.listed(peers), device.name()));
    }
  }
}
