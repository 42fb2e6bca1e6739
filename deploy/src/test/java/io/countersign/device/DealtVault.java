package io.countersign.device;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A vault of a device's shares, taken directly from the dealer. Stands in for {@link
 * ShareVault#open}, whose scrypt and checks would be most of the work of a test that starts
 * hundreds of devices.
 */
public final class DealtVault {
  /** A share source for a ring whose keys never change. */
  public static final ShareSource SAME_SHARES =
      new ShareSource() {
        @Override
        public ShareVault open() {
          throw new IllegalStateException("no key came or went");
        }

        @Override
        public boolean has(String key, PublicRecord record) {
          return false;
        }
      };

  private DealtVault() {}

  /** Returns a vault of one share, which the caller keeps open. */
  public static ShareVault of(String key, PublicRecord record, KeyShare share) {
    return new ShareVault(
        Engines.best(),
        List.of(new ShareVault.Held(key, record, share)),
        Set.of(record.keyId()),
        List.of());
  }

  /**
   * @param index of the device in every key of the ring
   */
  public static ShareVault of(TestRing ring, int index) {
    SecretArithmetic engine = Engines.best();
    List<ShareVault.Held> held = new ArrayList<>();
    for (Ring.KeySet key : ring.ring().keys()) {
      key.families()
          .forEach((family, record) ->
              held.add(
                  new ShareVault.Held(
                      key.name(),
                      record,
                      ring.dealing(key.name()).share(family, index).load(engine))));
    }
    return new ShareVault(
        engine, held, ShareVault.wanted(ring.ring(), "device-" + index), List.of());
  }
}
