package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The head of a ceremony's transcript, a hash chain that the table writes. Each accepted message is
 * one line, which contains the hash of the previous line. Immutable.
 *
 * @param length the number of lines
 * @param head SHA-256 of the last line, hex; the ceremony's id if there is none
 */
public record Transcript(int length, String head) {

  /**
   * The JSON form of a line.
   *
   * @param n the line number, from 1
   * @param previous the {@link #head} before this line
   * @param text the message, compact JWS
   */
  private record Line(int n, String previous, String text) {}

  /** A line, the message in it, and the transcript after it. */
  public record Next(String line, String text, Transcript with) {}

  /** Returns the empty transcript of a ceremony. */
  public static Transcript of(Plan plan) {
    return new Transcript(0, plan.id());
  }

  /** Builds the next line, without a line ending. */
  public Next line(String text) {
    byte[] octets = Json.write(new Line(length + 1, head, text));
    return new Next(
        new String(octets, StandardCharsets.UTF_8),
        text,
        new Transcript(length + 1, Octets.of(octets).sha256().hex()));
  }

  /**
   * Parses the next line.
   *
   * @throws CeremonyException {@code ceremony:transcript} if it is not in canonical form or does
   *     not continue the chain
   */
  public Next read(String line) {
    byte[] octets = line.getBytes(StandardCharsets.UTF_8);
    try {
      Line read = Json.read("ceremony:transcript", octets, Line.class);
      Next next = line(read.text());
      if (Arrays.equals(next.line().getBytes(StandardCharsets.UTF_8), octets)) {
        return next;
      }
    } catch (EvidenceException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
    throw damaged("it does not follow from the one before it");
  }

  private CeremonyException damaged(String how) {
    return new CeremonyException(
        "ceremony:transcript", "", "line " + (length + 1) + " was changed: " + how);
  }
}
