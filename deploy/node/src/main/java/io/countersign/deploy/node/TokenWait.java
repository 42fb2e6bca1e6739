package io.countersign.deploy.node;

import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a node's start until its PKCS#11 token decrypts its secret files. The wait does not count
 * as time without heartbeats, after which a device would disarm or erase its shares.
 */
final class TokenWait {
  private static final Logger LOG = LoggerFactory.getLogger(TokenWait.class);

  private TokenWait() {}

  /** Blocks until the files open, which caches their keys. Returns at once without a token. */
  static void untilOpen(String node, List<Path> files) {
    String reported = "";
    for (String problem = problem(files); !problem.isEmpty(); problem = problem(files)) {
      if (!problem.equals(reported)) {
        LOG.error("{} waits for its token: {}", node, problem);
        Readiness.report(); // The machine's boot must not wait too.
        Readiness.status("waits for its token: " + problem);
        reported = problem;
      }
      try {
        Thread.sleep(TokenWatch.RETRY.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new NodeStopException(NodeExit.UNAVAILABLE, problem, e);
      }
    }
    if (!reported.isEmpty()) {
      LOG.info("the token of {} works again", node);
      Readiness.status("");
    }
  }

  private static String problem(List<Path> files) {
    for (Path file : files) {
      try {
        if (ProtectedFiles.isEncrypted(file)) {
          Arrays.fill(SecretFile.read(file), (byte) 0);
        }
      } catch (TokenException e) {
        return Causes.of(e);
      } catch (IOException e) {
        throw new NodeStopException(NodeExit.CONFIG, file + " cannot be read: " + Causes.of(e), e);
      }
    }
    return "";
  }
}
