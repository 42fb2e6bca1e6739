package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory {@code set-aside} of a coordinator's journal. It keeps what the coordinator has
 * replaced, so that nothing is lost by a wrong decision. Only an operator deletes it.
 *
 * @param journal the journal's directory
 */
record SetAside(Path journal) {
  private static final Logger LOG = LoggerFactory.getLogger(SetAside.class);

  /** The file, beside a damaged one, that says what was wrong. */
  private static final String NOTE = "damage.txt";

  private static final int MAX_NOTE_CHARS = 500;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  Path root() {
    return journal.resolve(MemberFolder.SET_ASIDE);
  }

  /** Creates a directory that is named after the present time. */
  Path newDirectory() throws IOException {
    return FileTrees.createDirectory(root().resolve(TIME.format(Instant.now())));
  }

  /** Keeps hard links to the journal's file and the CA database, and returns their directory. */
  Path keepReplica() throws IOException {
    Path aside = newDirectory();
    for (String name : List.of(FileJournalStore.NAME, ReplicatedCaStorage.FOLDER)) {
      FileTrees.link(journal.resolve(name), aside.resolve(name));
    }
    return aside;
  }

  /** Keeps a hard link to a damaged file, unless that is lost, and a note of the damage. */
  void keepDamaged(Path file, String damage) throws IOException {
    FileTrees.link(file, note(damage).resolve(String.valueOf(file.getFileName())));
  }

  /** Logs damage, and returns a new directory with a note of it. */
  Path note(String damage) throws IOException {
    LOG.warn("this coordinator's disk has damage: {}", damage);
    Path aside = newDirectory();
    String text = Instant.now().truncatedTo(ChronoUnit.SECONDS) + ": " + damage + "\n";
    DurableFiles.replace(aside.resolve(NOTE), text.getBytes(StandardCharsets.UTF_8));
    return aside;
  }

  /** Returns the latest note of damage, or an empty string. */
  String lastDamage() throws IOException {
    for (String name : FileTrees.names(root()).reversed()) {
      Path note = root().resolve(name).resolve(NOTE);
      if (Files.exists(note)) {
        String text = new String(Files.readAllBytes(note), StandardCharsets.UTF_8).strip();
        return text.substring(0, Math.min(text.length(), MAX_NOTE_CHARS));
      }
    }
    return "";
  }
}
