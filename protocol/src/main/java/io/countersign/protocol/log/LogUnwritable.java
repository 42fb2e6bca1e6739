package io.countersign.protocol.log;

/**
 * Thrown if a batch could not be made durable (disk full, I/O error, read-only file system). The
 * batch is not committed, so its actions must not take effect (I7).
 *
 * <p>The log may be used again, and first removes any remains. If the process ends before that, the
 * whole batch may be found at the next start, as after a crash: logged, but never acted on.
 */
public final class LogUnwritable extends LogException {
  private static final long serialVersionUID = 1L;

  LogUnwritable(String message, Throwable cause) {
    super(message, cause);
  }
}
