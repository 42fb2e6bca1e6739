package io.countersign.protocol.offline;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The fuzz target for the log line that a coordinator signs into a signature's evidence. */
public final class HandoutParts {
  private HandoutParts() {}

  public static Part line() {
    var identity = Scene.MEMORY.identity(TestRing.COORDINATOR);
    LogEntry entry =
        LogEntry.of(
            Handout.KIND,
            Scene.REQUEST.id().hex(),
            Handout.body(1, List.of("device-1", "device-2"), Octets.of(Scene.DOCUMENT), 0));
    return Part.of(
            Form.JSON,
            line -> {
              String statement =
                  LineStatement.sign(
                      TestRing.COORDINATOR,
                      new String(line, StandardCharsets.UTF_8),
                      identity.publicKey().serial(),
                      identity::sign);
              Handout.verified(statement, Scene.RING).judged(Scene.REQUEST.request());
            },
            Scene.utf8(LogRecord.of(Scene.NOW, entry).line()))
        .upTo(32 * 1024);
  }
}
