package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.Transcript;
import io.countersign.protocol.ceremony.TranscriptCheck;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A ceremony transcript read from disk: the plan on the first line, then the relay's entries.
 *
 * @param lines the lines after the first, without terminators
 */
public record TranscriptFile(Plan plan, List<String> lines) {
  /** Larger than any real transcript. */
  private static final int MAX_BYTES = 256 * 1024 * 1024;

  private static final int MOST_LINES = 1 << 20;
  private static final int LONGEST_LINE = Jws.MAX_CHARS + 1024;

  /**
   * Reads a transcript, leaving out an unterminated last line that the relay may be writing.
   *
   * @param whole true if the last line must be terminated
   * @throws EvidenceException if there is no plan, or if {@code whole} is set and the last line is
   *     cut off
   */
  public static TranscriptFile read(Path file, boolean whole) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(file + " is a pipe or a directory: name the transcript's file");
    }
    if (Files.size(file) > MAX_BYTES) {
      throw new EvidenceException(
          "ceremony:transcript", file + " has more than " + MAX_BYTES + " bytes");
    }
    List<String> lines = new ArrayList<>();
    boolean ended;
    try (InputStream in = new BufferedInputStream(TextFile.open(file, MAX_BYTES))) {
      ended = readLines(in, lines);
    }
    if (lines.isEmpty() || whole && !ended) {
      throw new EvidenceException("ceremony:transcript", file + " ends in the middle of a line");
    }
    Plan plan = Plan.read(lines.get(0).getBytes(StandardCharsets.ISO_8859_1));
    return new TranscriptFile(plan, lines.subList(1, lines.size()));
  }

  /**
   * Collects the terminated lines, byte for byte.
   *
   * @return true if nothing follows the last of them
   * @throws EvidenceException if a line is too long or there are too many, before memory runs out
   */
  private static boolean readLines(InputStream in, List<String> lines) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int octet = in.read(); octet >= 0; octet = in.read()) {
      if (octet == '\n') {
        String text = line.toString(StandardCharsets.ISO_8859_1);
        lines.add(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text);
        line.reset();
      } else {
        line.write(octet);
      }
      if (lines.size() > MOST_LINES || line.size() > LONGEST_LINE) {
        throw new EvidenceException(
            "ceremony:transcript",
            "line "
                + (lines.size() + 1)
                + " is longer, or there are more lines, than in any ceremony");
      }
    }
    return line.size() == 0;
  }

  /**
   * Verifies the transcript.
   *
   * @throws io.countersign.protocol.ceremony.CeremonyException naming the first invalid line
   */
  public TranscriptCheck.Report check() {
    return TranscriptCheck.check(plan, lines);
  }

  /**
   * Returns the temporary DER certificates of devices and agents by name, and their issuer's as
   * {@code administrator}. If that is a card, the table's is there too. Empty if there is no roster
   * yet.
   */
  public Map<String, Octets> temporary() {
    Map<String, Octets> found = new LinkedHashMap<>();
    Transcript read = Transcript.of(plan);
    for (String line : lines) {
      Transcript.Next next = read.read(line);
      if (Said.read(next.text()).message() instanceof CeremonyMessage.Roster roster) {
        found.put("administrator", Octets.ofHex(roster.administrator()));
        List<String> names =
            Stream.concat(
                    plan.seats(Role.DEVICE).stream().map(Plan.Seat::name),
                    plan.distinctAgents().stream().map(Plan.Agent::name))
                .toList();
        for (int i = 0; i < names.size(); i++) {
          found.put(names.get(i), Octets.ofHex(roster.certificates().get(i)));
        }
        if (roster.certificates().size() > names.size()) {
          found.put(Plan.TABLE, Octets.ofHex(roster.administrator()));
          found.put("administrator", Octets.ofHex(roster.certificates().get(names.size())));
        }
      }
      read = next.with();
    }
    return found;
  }
}
