package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.journal.internal.JournalFrames;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import java.io.IOException;
import java.util.Locale;

/** The calls between coordinators. Each is a POST of bytes to the API port. */
public enum PeerCall {
  /** Exchanges {@link MemberStatus}. */
  STATUS,
  /** Raft's request for a vote. */
  VOTE,
  /** Raft's AppendEntries: new log entries, or a heartbeat. */
  APPEND,
  /** Raft's InstallSnapshot: tells a member to copy the leader's replica. */
  SNAPSHOT,
  /** Tells a member to start an election, so that it takes over from the leader. */
  TAKE_OVER,
  /** Fetches one page of a replica. */
  COPY,
  /** Fetches one page of a value of the CA database, or of an archive. */
  FILE,
  /** Fetches a configuration record by its number. */
  RECORD,
  /** Asks whether the member has an archive of certificates. */
  ARCHIVE;

  /** The start of every call's path. The number is the version of this protocol. */
  public static final String PREFIX = "/peer/1/";

  /** The maximum size of a call's body. */
  public static final int MAX_REQUEST_BYTES = 2 * 1024 * 1024;

  public String path() {
    return PREFIX + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the maximum size of this call's answer. */
  public int maxAnswerBytes() {
    return switch (this) {
      case COPY -> JournalFrames.MAX_BYTES;
      case FILE -> 1 + PeerFiles.PAGE_BYTES;
      case RECORD -> Jws.MAX_CHARS;
      default -> 64 * 1024;
    };
  }

  /** Reads the JSON of a call. A later release may add fields. */
  static <T> T read(byte[] json, Class<T> type) throws IOException {
    try {
      return Json.readIgnoringUnknown("call", json, type);
    } catch (EvidenceException e) {
      throw new IOException("the call cannot be read: " + e.getMessage(), e);
    }
  }
}
