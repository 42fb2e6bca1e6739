package io.countersign.deploy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.FastProvider;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;

/**
 * Initializes the libraries that verify a ring's records on a second thread, while the first parses
 * the command line. It reads no file of the user and decides nothing.
 */
final class Preload implements Runnable {
  /** Short commands that open the records, by their first word or first two words. */
  private static final Set<String> COMMANDS =
      Set.of(
          "sign",
          "status",
          "key",
          "member",
          "device",
          "request download",
          "request cancel",
          "request grant",
          "ring history",
          "ring diff",
          "ring record",
          "ring take",
          "ring renew",
          "inbox",
          "approve",
          "refuse");

  /** Commands that usually have no record to verify, and so need no arithmetic. */
  private static final Set<String> LIGHT = Set.of("sign", "status");

  private final boolean verifies;

  private Preload(boolean verifies) {
    this.verifies = verifies;
  }

  /** Returns a thread that is running if the command gains from it, and otherwise never started. */
  static Thread startFor(List<String> arguments) {
    boolean light = !arguments.isEmpty() && LIGHT.contains(arguments.get(0));
    if (light) {
      // JNA would run ldconfig for a search path. The system's loader finds libcrypto without one.
      System.getProperties().putIfAbsent("jna.platform.library.path", "");
    }
    Thread thread = DaemonThreads.create("preload", new Preload(!light));
    if ((isListed(arguments, 1) || isListed(arguments, 2)) && !arguments.contains("--help")) {
      thread.start();
    }
    return thread;
  }

  private static boolean isListed(List<String> arguments, int words) {
    return arguments.size() >= words
        && COMMANDS.contains(String.join(" ", arguments.subList(0, words)));
  }

  /** Loads the libraries in the order in which a command needs them. */
  @Override
  public void run() {
    try {
      var unusedJson = Json.write(List.of());
      if (verifies) {
        var unusedEngine = Engines.best();
        var unusedProvider = FastProvider.forVerification();
      } else {
        AgreementKey.fresh().close(); // Binds libcrypto's curves, for the identity key.
      }
      var unusedTls = SSLContext.getInstance("TLSv1.3");
    } catch (NoSuchAlgorithmException | IllegalStateException e) {
      // The command meets the same failure, and reports it.
    }
  }
}
