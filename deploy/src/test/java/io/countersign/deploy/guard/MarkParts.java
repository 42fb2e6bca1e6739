package io.countersign.deploy.guard;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.fuzz.ScratchFile;
import io.countersign.protocol.evidence.Jws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Fuzzes a guarded device's mark (the file, and its payload under the device's signature) and a
 * heartbeat source's counter file.
 */
public final class MarkParts {
  private static final String DEVICE = "device-1";

  private MarkParts() {}

  public static Map<String, Entry> parts() throws IOException {
    Path folder = Files.createDirectories(ScratchFile.folder("guard"));
    MarkFile mark = new MarkFile(folder, DEVICE, Scene.MEMORY.identity(DEVICE));
    Part.Parser<byte[]> read =
        bytes -> {
          Files.write(folder.resolve("mark.jws"), bytes);
          mark.read();
        };
    Part signed =
        Part.json(
            payload -> read.parse(signed(payload)),
            new MarkFile.Payload(
                1, DEVICE, "boot", 1, 2, 3, Map.of("agents-1", 4L), false, 5, 6, false));
    return Map.of(
        "counter-file",
        Part.of(
                Form.TEXT,
                bytes -> {
                  Files.write(folder.resolve("counters"), bytes);
                  CounterReservation.beside(folder.resolve("log"));
                },
                Scene.utf8("2000000000000\n"))
            .refusing(IOException.class),
        "mark",
        signed.refusing(IOException.class),
        "mark-file",
        Part.of(Form.TEXT, read, signed(signed.samples().get(0))).refusing(IOException.class));
  }

  private static byte[] signed(byte[] payload) {
    var identity = Scene.MEMORY.identity(DEVICE);
    return Scene.utf8(
        Jws.sign("ES256", MarkFile.TYPE, identity.publicKey().serial(), payload, identity::sign)
            .text());
  }
}
