package io.countersign.service.internal.audit;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The fuzz target for the service's reading of its own audit log, to show or forward it. */
public final class SegmentParts {
  private SegmentParts() {}

  public static Part file(Path folder) throws IOException {
    Files.createDirectories(folder);
    String line = "{\"n\":%d,\"at\":\"2026-01-01T00:00:00Z\",\"prev\":\"%s\",\"kind\":\"%s\"}\n";
    String prev = "ab".repeat(32);
    return Part.of(
            Form.LINES,
            bytes -> {
              Files.write(folder.resolve("log-000001.jsonl"), bytes);
              Segments segments = new Segments(folder);
              Part.accepted(!segments.latest(1, 2).isEmpty());
              segments.fingerprint(segments.read(Segments.Position.FIRST, 2, one -> {}));
            },
            Scene.utf8(line.formatted(1, prev, "call") + line.formatted(2, prev, "seal")))
        .refusing(IOException.class);
  }
}
