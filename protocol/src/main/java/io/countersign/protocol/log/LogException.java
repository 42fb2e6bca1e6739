package io.countersign.protocol.log;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a log is unusable, in which case its node must not act (I7). The subclass tells the
 * remedy: restore the log, stop the other process, or wait for the disk.
 */
public abstract sealed class LogException extends IOException
    permits LogDamaged, LogInUse, LogUnwritable {
  private static final long serialVersionUID = 1L;

  LogException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
