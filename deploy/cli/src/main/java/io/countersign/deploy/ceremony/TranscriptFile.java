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
 * A ceremony's transcript as it lies on disk: the plan in the first line, then the table's records.
 *
 * @param lines after the first, without their ends
 */
public record TranscriptFile(Plan plan, List<String> lines) {
  /** Everything that one ceremony can say is less. */
  private static final int MOST_OCTETS = 256 * 1024 * 1024;

  private static final int MOST_LINES = 1 << 20;
  private static final int LONGEST_LINE = Jws.MAX_CHARS + 1024;

  /**
   * Reads it; a last line that the table is writing just now is left out.
   *
   * @param whole whether the last line must have its end
   * @throws EvidenceException if it has no plan, or ends in the middle of a line and must not
   */
  public static TranscriptFile read(Path file, boolean whole) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(file + " is a pipe or a folder: name the transcript's file");
    }
    if (Files.size(file) > MOST_OCTETS) {
      throw new EvidenceException(
          "ceremony:transcript", file + " has more than " + MOST_OCTETS + " octets");
    }
    List<String> lines = new ArrayList<>();
    boolean ended;
    try (InputStream in = new BufferedInputStream(TextFile.open(file, MOST_OCTETS))) {
      ended = readLines(in, lines);
    }
    if (lines.isEmpty() || whole && !ended) {
      throw new EvidenceException("ceremony:transcript", file + " ends in the middle of a line");
    }
    Plan plan = Plan.read(lines.get(0).getBytes(StandardCharsets.ISO_8859_1));
    return new TranscriptFile(plan, lines.subList(1, lines.size()));
  }

  /**
   * Gathers the lines that have their end, octet for octet.
   *
   * @return whether nothing comes after them
   * @throws EvidenceException if there is more than any ceremony says, before it fills the memory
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
            "line " + (lines.size() + 1) + " is longer, or there are more, than in any ceremony");
      }
    }
    return line.size() == 0;
  }

  /**
   * What it proves.
   *
   * @throws io.countersign.protocol.ceremony.CeremonyException naming the first line that is not as
   *     it must be
   */
  public TranscriptCheck.Report check() {
    return TranscriptCheck.check(plan, lines);
  }

  /**
   * The temporary certificates (M10, M11) of devices and agents by name, and that of their {@code
   * administrator}, DER; empty if there was no roster yet.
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
                    plan.agents().stream().map(Plan.Agent::name))
                .toList();
        for (int i = 0; i < names.size(); i++) {
          found.put(names.get(i), Octets.ofHex(roster.certificates().get(i)));
        }
      }
      read = next.with();
    }
    return found;
  }
}
