package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.Transcript;
import io.countersign.protocol.evidence.EvidenceException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Flips the bytes of a transcript one at a time, and checks that {@code ring ceremony verify} would
 * detect each change: {@code EveryOctet TRANSCRIPT SEED [SAMPLES]}. The lines before the changed
 * one are verified only once and reading stops at the first fault, so a whole file takes minutes.
 */
final class EveryOctet {
  private static final int MOST_NAMED = 10;

  private final byte[] octets;
  private final List<Integer> begins = new ArrayList<>();
  private final List<Transcript> transcripts = new ArrayList<>();
  private final List<Board> boards = new ArrayList<>();

  private EveryOctet(Path file) throws IOException {
    octets = Files.readAllBytes(file);
    TranscriptFile read = TranscriptFile.read(file, /* whole= */ true);
    read.check();
    Transcript transcript = Transcript.of(read.plan());
    Board board = Board.of(read.plan());
    begins.add(0);
    begins.add(read.plan().octets().length + 1);
    for (String line : read.lines()) {
      transcripts.add(transcript);
      boards.add(board);
      Transcript.Next next = transcript.read(line);
      transcript = next.with();
      board = board.take(Said.read(next.text()));
      begins.add(begins.get(begins.size() - 1) + line.length() + 1);
    }
  }

  public static void main(String[] arguments) throws IOException {
    EveryOctet every = new EveryOctet(Path.of(arguments[0]));
    SplittableRandom random = new SplittableRandom(Long.parseLong(arguments[1]));
    int size = every.octets.length;
    int[] offsets =
        arguments.length > 2
            ? random.ints(Integer.parseInt(arguments[2]), 0, size).toArray()
            : IntStream.range(0, size).toArray();
    int[] flips = random.ints(offsets.length, 1, 256).toArray();
    AtomicInteger missed = new AtomicInteger();
    IntStream.range(0, offsets.length)
        .parallel()
        .filter(i -> !every.isFound(offsets[i], (byte) flips[i]))
        .forEach(i -> {
          if (missed.incrementAndGet() <= MOST_NAMED) {
            System.out.println("not found: octet " + offsets[i] + " xor " + flips[i]);
          }
        });
    System.out.println(offsets.length + " of " + size + " octets changed, " + missed + " missed");
    System.exit(missed.get() == 0 ? 0 : 1);
  }

  /** Returns true if the change is detected in its own line or the next. */
  private boolean isFound(int offset, byte flip) {
    int line = Collections.binarySearch(begins, offset);
    line = line < 0 ? -line - 2 : line;
    int from = begins.get(line);
    int to = begins.get(Math.min(line + 2, begins.size() - 1));
    byte[] changed = Arrays.copyOfRange(octets, from, to);
    changed[offset - from] ^= flip;
    String text = new String(changed, StandardCharsets.ISO_8859_1);
    if (!text.endsWith("\n")) {
      return true; // The last line is unterminated.
    }
    List<String> lines = List.of(text.substring(0, text.length() - 1).split("\n", -1));
    try {
      if (line == 0) {
        Plan plan = Plan.read(lines.get(0).getBytes(StandardCharsets.ISO_8859_1));
        follow(Transcript.of(plan), Board.of(plan), lines.subList(1, lines.size()));
      } else {
        follow(transcripts.get(line - 1), boards.get(line - 1), lines);
      }
      return false;
    } catch (EvidenceException | CeremonyException found) {
      return true;
    }
  }

  private static void follow(Transcript transcript, Board board, List<String> lines) {
    List<String> texts = new ArrayList<>();
    Transcript read = transcript;
    for (String line : lines) {
      Transcript.Next next = read.read(line);
      texts.add(next.text());
      read = next.with();
    }
    Board known = board;
    for (String text : texts) {
      Board next = known.take(Said.read(text));
      if (next == known) {
        throw new CeremonyException("ceremony:transcript", "", "it was said before");
      }
      known = next;
    }
  }
}
