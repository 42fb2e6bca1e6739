package io.countersign.coordinator.journal;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.fuzz.ScratchFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Fuzz targets for the coordinator's journal file. */
public final class JournalParts {
  private JournalParts() {}

  public static Map<String, Entry> parts() throws IOException {
    StoredEvent event = new StoredEvent(1, 2, "accepted/1", "", "writer", Scene.DOCUMENT);
    byte[] write =
        FramePayload.encode(new FramePayload.Write("request-1", 1, List.of(event, event)));
    byte[] delete = FramePayload.encode(new FramePayload.Delete("request-1", 1));
    Path folder = ScratchFile.folder("journal");
    ScratchFile.remove(folder);
    JournalFile.open(folder, Scene.CLOCK).close();
    Path name;
    try (Stream<Path> files = Files.list(folder)) {
      name =
          files
              .filter(file -> file.toFile().length() == Frame.FILE_HEADER_OCTETS)
              .findFirst()
              .orElseThrow();
    }
    Part.Parser<byte[]> open =
        bytes -> {
          ScratchFile.remove(folder);
          Files.createDirectory(folder);
          Files.write(name, bytes);
          try (JournalFile journal = JournalFile.open(folder, Scene.CLOCK)) {
            journal.replay("request-1", 1, Long.MAX_VALUE, Long.MAX_VALUE, numbered -> {});
          }
          JournalArchive.persistenceIds(name, "");
        };
    return Map.of(
        "journal-frame",
            Part.of(
                    Form.OCTETS,
                    payload -> {
                      FramePayload read = FramePayload.decode(payload);
                      Part.same(read, FramePayload.decode(FramePayload.encode(read)));
                      open.parse(file(write, payload));
                    },
                    delete,
                    FramePayload.encode(new FramePayload.Write("request-1", 3, List.of(event))))
                .refusing(IOException.class),
        "journal-file",
            Part.of(Form.OCTETS, open, file(write, delete)).refusing(JournalDamaged.class));
  }

  private static byte[] file(byte[] first, byte[] second) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes(Frame.fileHeader());
    file.writeBytes(Frame.encode(first, 1, 0));
    file.writeBytes(Frame.encode(second, 2, 0));
    return file.toByteArray();
  }
}
