package io.countersign.deploy.chaos;

import io.countersign.coordinator.internal.replication.MemberFolder;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lets a chaos drill find and inspect the journal and Raft files of a replicating coordinator. */
record JournalFolder(Path path) {
  private static final Pattern ID = Pattern.compile("\"id\":\"([^\"]+)\"");

  static JournalFolder of(NodeFolder coordinator) {
    return new JournalFolder(coordinator.path().resolve("journal"));
  }

  /** Returns the directory of the member's id and Raft log. */
  Path raft() {
    return path.resolve(MemberFolder.NAME);
  }

  /** Returns the directory in which the coordinator keeps what it has found damaged. */
  Path setAside() {
    return path.resolve(MemberFolder.SET_ASIDE);
  }

  /** Returns the files of Ratis whose names start so. */
  List<Path> raftFiles(String prefix) throws IOException {
    try (Stream<Path> files = Files.walk(raft())) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Returns true if the voters that this coordinator has stored include the other's present id. */
  boolean countsVoteOf(JournalFolder other) {
    try {
      Matcher id = ID.matcher(Files.readString(other.raft().resolve("member.json")));
      List<Path> voters = raftFiles("raft-meta.conf");
      return id.find()
          && voters.size() == 1
          && Files.readString(voters.get(0), StandardCharsets.ISO_8859_1).contains(id.group(1));
    } catch (NoSuchFileException joining) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
