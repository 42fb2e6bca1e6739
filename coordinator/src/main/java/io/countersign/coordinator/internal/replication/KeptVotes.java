package io.countersign.coordinator.internal.replication;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Keeps a member's term, its vote and the group's voters in a file of its own, with a checksum, and
 * restores Ratis's two files of them from it. Ratis has no checksums for these, and no way to store
 * them differently. On a full disk it even replaces them by empty files. The file also notes how
 * far the log has come. The member calls {@link #keepVote} before a message leaves it, so this file
 * has every vote that another member knows. Thread-safe.
 */
final class KeptVotes {
  private static final String TERM = "term";
  private static final String VOTED_FOR = "votedFor";

  private final Path file;
  private final Path ratisVote;
  private final Path ratisVoters;
  private final SetAside aside;

  private volatile Content kept = new Content(1, 0, "", Octets.of(new byte[0]), -1);

  /** The voters in Ratis's file, if they differed from the kept ones at the last check. */
  private Optional<LogEntryProto> differing = Optional.empty();

  /**
   * The file's first line. The second is its SHA-256.
   *
   * @param voters the log entry that names the voters, or no bytes
   * @param committed an index that the member's log has reached, or -1
   */
  @ReadsUpTo(1)
  private record Content(int v, long term, String votedFor, Octets voters, long committed) {
    Content with(Vote vote) {
      return new Content(v, vote.term(), vote.votedFor(), voters, committed);
    }

    Content withVoters(LogEntryProto entry) {
      return new Content(v, term, votedFor, Octets.of(entry.toByteArray()), committed);
    }

    Vote vote() {
      return new Vote(term, votedFor);
    }

    byte[] encode() {
      Octets json = Octets.of(Json.write(this));
      String line = new String(json.toByteArray(), StandardCharsets.UTF_8);
      return (line + "\n" + json.sha256().hex() + "\n").getBytes(StandardCharsets.UTF_8);
    }
  }

  /** A term, and the id that the member voted for in it, or an empty string. */
  record Vote(long term, String votedFor) {
    boolean isAfter(Vote other) {
      return term > other.term
          || (term == other.term && other.votedFor.isEmpty() && !votedFor.isEmpty());
    }
  }

  /** Reads the file. If it is missing or damaged, Ratis's files are all that counts. */
  KeptVotes(MemberFolder folder, Path logDirectory) throws IOException {
    this.file = folder.votesFile();
    this.ratisVote = logDirectory.resolve("raft-meta");
    this.ratisVoters = logDirectory.resolve("raft-meta.conf");
    this.aside = new SetAside(folder.journal());
    Optional<byte[]> stored = FileTrees.read(file);
    Optional<Content> content = stored.flatMap(KeptVotes::decode);
    if (content.isPresent()) {
      kept = content.get();
    } else if (readVote().isEmpty() && Files.exists(folder.checkpointFile())) {
      throw new IOException(logDirectory + " has lost the member's votes");
    } else if (stored.isPresent()) {
      aside.keepDamaged(file, file + " was damaged");
    }
    // Ratis may have stored a later vote before a crash, or under a release without this file.
    // Damage that looks like one is harmless now, because Ratis starts with the same.
    save(readVote().filter(it -> it.isAfter(kept.vote())).map(kept::with).orElse(kept));
    restoreRatisFiles(/* starting= */ true);
  }

  private static Optional<Content> decode(byte[] stored) {
    String line = new String(stored, StandardCharsets.UTF_8).lines().findFirst().orElse("");
    try {
      return Optional.of(Json.read("votes", line.getBytes(StandardCharsets.UTF_8), Content.class))
          .filter(content -> Arrays.equals(content.encode(), stored));
    } catch (EvidenceException damaged) {
      return Optional.empty();
    }
  }

  /** Returns an index that the member's log has reached, or -1 if none is known. */
  long committed() {
    return kept.committed();
  }

  /** Durably keeps a vote, unless a later one is kept. */
  synchronized void keepVote(Vote vote) throws IOException {
    if (vote.isAfter(kept.vote())) {
      save(kept.with(vote));
    }
  }

  /** Durably keeps the log entry that names the voters. */
  synchronized void keepVoters(LogEntryProto entry) throws IOException {
    save(kept.withVoters(entry));
  }

  /** Durably notes that the log has reached an index, so that the loss of its end is noticed. */
  synchronized void keepCommitted(long index) throws IOException {
    if (index > kept.committed()) {
      save(new Content(1, kept.term(), kept.votedFor(), kept.voters(), index));
    }
  }

  private void save(Content content) throws IOException {
    DurableFiles.replace(file, content.encode());
    kept = content;
  }

  /** Writes each of the three files again that is damaged. Ratis must store no vote meanwhile. */
  synchronized void repair() throws IOException {
    if (FileTrees.read(file).flatMap(KeptVotes::decode).isEmpty()) {
      aside.keepDamaged(file, file + " was damaged or lost");
      save(kept);
    }
    restoreRatisFiles(/* starting= */ false);
  }

  private void restoreRatisFiles(boolean starting) throws IOException {
    if (!Files.isDirectory(ratisVote.resolveSibling(""))) {
      return;
    }
    adoptNewerVoters();
    Optional<Vote> vote = readVote();
    if (!vote.equals(Optional.of(kept.vote()))) {
      String text = "%s=%d\n%s=%s\n".formatted(TERM, kept.term(), VOTED_FOR, kept.votedFor());
      // An earlier vote is what a crash leaves between this file's write and Ratis's.
      boolean damaged = vote.filter(kept.vote()::isAfter).isEmpty();
      restore(ratisVote, text.getBytes(StandardCharsets.UTF_8), damaged);
    }
    Optional<LogEntryProto> voters = parse(kept.voters().toByteArray());
    Optional<LogEntryProto> stored = readVoters();
    // Ratis stores new voters a moment before this file gets them, so only a lasting difference
    // counts.
    boolean lasts = starting || stored.isEmpty() || stored.equals(differing);
    differing = voters.equals(stored) ? Optional.empty() : stored;
    if (voters.isPresent() && !voters.equals(stored) && lasts) {
      restore(ratisVoters, voters.get().toByteArray(), !namesSameVoters(voters, stored));
    }
  }

  /**
   * Replaces a file of Ratis. An empty one is the mark of a full disk, and not of a failing one.
   */
  private void restore(Path ratisFile, byte[] content, boolean damaged) throws IOException {
    if (damaged && FileTrees.read(ratisFile).filter(it -> it.length == 0).isEmpty()) {
      aside.keepDamaged(ratisFile, ratisFile + " was damaged or lost");
    }
    DurableFiles.replace(ratisFile, content);
  }

  /**
   * Takes the voters that Ratis has stored a moment before this file gets them, or under a release
   * without it. Their index and their ids must both differ, which one changed byte does not bring
   * about.
   */
  private void adoptNewerVoters() throws IOException {
    Optional<LogEntryProto> known = parse(kept.voters().toByteArray());
    Optional<LogEntryProto> stored = readVoters();
    if (stored.isPresent()
        && stored.get().getIndex() > known.map(LogEntryProto::getIndex).orElse(-1L)
        && !namesSameVoters(known, stored)) {
      save(kept.withVoters(stored.get()));
    }
  }

  private static boolean namesSameVoters(Optional<LogEntryProto> a, Optional<LogEntryProto> b) {
    return a.map(LogEntryProto::getConfigurationEntry)
        .equals(b.map(LogEntryProto::getConfigurationEntry));
  }

  /** Returns the vote in Ratis's file, or empty if that is missing or unreadable. */
  private Optional<Vote> readVote() throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new ByteArrayInputStream(FileTrees.read(ratisVote).orElse(new byte[0])));
      long term = Long.parseLong(properties.getProperty(TERM, ""));
      return Optional.ofNullable(properties.getProperty(VOTED_FOR)).map(id -> new Vote(term, id));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private Optional<LogEntryProto> readVoters() throws IOException {
    return FileTrees.read(ratisVoters).flatMap(KeptVotes::parse);
  }

  private static Optional<LogEntryProto> parse(byte[] entry) {
    try {
      return Optional.of(LogEntryProto.parseFrom(entry))
          .filter(LogEntryProto::hasConfigurationEntry);
    } catch (InvalidProtocolBufferException damaged) {
      return Optional.empty();
    }
  }
}
