package io.countersign.client.internal.openpgp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code Date} and {@code Valid-Until} of apt's {@code Release}, in which two builds of one
 * repository differ. An Ed25519 request holds only a hash of the text, so its subject states them.
 * An approver puts them into their own copy, which must then give the signed bytes.
 *
 * <p>A stated date cannot add a line, because {@link FileSubject} refuses control characters. One
 * that the copy has no field for fails the comparison of the subject's parameters.
 */
public final class AptReleaseDates {
  private static final int HEAD_BYTES = 64 * 1024;
  private static final Pattern HASHES = Pattern.compile("\n(?:MD5Sum|SHA1|SHA256|SHA512):\n");
  private static final Pattern FIELD =
      Pattern.compile("(?<![^\n])(Date|Valid-Until): ([ -~]{1,64})\n");

  /** Reads a file that exists only during the call. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(Path file) throws IOException;
  }

  private AptReleaseDates() {}

  /** Returns the dates as a subject's parameters; none if the file is no {@code Release}. */
  static Map<String, String> of(Path file) throws IOException {
    Map<String, String> dates = new HashMap<>();
    try (InputStream in = Files.newInputStream(file)) {
      String head = new String(in.readNBytes(HEAD_BYTES), ISO_8859_1);
      for (Matcher field = fields(head); field.find(); ) {
        dates.putIfAbsent(parameter(field), field.group(2));
      }
    }
    return dates;
  }

  /** Returns the file's dates, as far as the parameters state any. Requests of 0.8.0 state none. */
  static Map<String, String> of(Path file, Map<String, String> stated) throws IOException {
    return hasDates(stated) ? of(file) : Map.of();
  }

  private static boolean hasDates(Map<String, String> parameters) {
    return parameters.containsKey("date") || parameters.containsKey("valid-until");
  }

  /** Searches the fields before the first list of hashes. */
  private static Matcher fields(String head) {
    Matcher hashes = HASHES.matcher(head);
    return FIELD.matcher(hashes.find() ? head.substring(0, hashes.start() + 1) : "");
  }

  private static String parameter(Matcher field) {
    return field.group(1).toLowerCase(Locale.ROOT);
  }

  /**
   * Reads a copy with the dates that a request states in place of its own. The caller must judge
   * those dates before it reports a match.
   */
  public static <T> T asStated(SigningRequest request, Path copy, Reader<T> reader)
      throws IOException {
    FileSubject subject = request.subject();
    Map<String, String> own = subject == null ? Map.of() : of(copy, subject.parameters());
    if (subject == null || subject.parameters().entrySet().containsAll(own.entrySet())) {
      return reader.read(copy);
    }
    Path dated = Files.createTempFile("countersign-", ".release");
    try {
      write(copy, subject.parameters(), dated);
      return reader.read(dated);
    } finally {
      Files.delete(dated);
    }
  }

  private static void write(Path copy, Map<String, String> stated, Path dated) throws IOException {
    try (InputStream in = Files.newInputStream(copy);
        OutputStream out = Files.newOutputStream(dated)) {
      String head = new String(in.readNBytes(HEAD_BYTES), ISO_8859_1);
      StringBuilder text = new StringBuilder();
      int done = 0;
      for (Matcher field = fields(head); field.find(); done = field.end(2)) {
        text.append(head, done, field.start(2))
            .append(stated.getOrDefault(parameter(field), field.group(2)));
      }
      out.write(text.append(head, done, head.length()).toString().getBytes(ISO_8859_1));
      in.transferTo(out);
    }
  }
}
