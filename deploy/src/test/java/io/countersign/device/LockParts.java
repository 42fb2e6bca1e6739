package io.countersign.device;

import io.countersign.deploy.fuzz.Part;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import java.security.SecureRandom;
import java.util.Map;

/** The fuzz target for a device's lock file. */
public final class LockParts {
  private LockParts() {}

  public static Part file(UnlockGroup group) {
    LockFile good =
        LockFile.create(group, 1, P256Keys.generate(), new SecureRandom())
            .with(Map.of("share", new byte[9]));
    return Part.stored(LockFile.class, lock -> {}, good);
  }
}
