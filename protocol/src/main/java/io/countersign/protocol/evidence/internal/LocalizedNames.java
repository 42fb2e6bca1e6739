package io.countersign.protocol.evidence.internal;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Lookup of stored files whose name contains a number. Such names are written with ASCII digits,
 * but the first release used the digits of the process's locale, such as Arabic-Indic ones.
 */
public final class LocalizedNames {
  /** The zero of every other set of decimal digits. */
  private static final List<Integer> ZEROS =
      IntStream.rangeClosed(0x80, Character.MAX_VALUE)
          .filter(c -> Character.digit(c, 10) == 0 && Character.isDigit(c))
          .boxed()
          .toList();

  private LocalizedNames() {}

  /**
   * The file that is named {@code prefix + digits + suffix} in any set of digits.
   *
   * @param digits ASCII digits
   * @return the path with ASCII digits, unless only another one exists
   */
  public static Path resolve(Path folder, String prefix, String digits, String suffix) {
    Path ascii = folder.resolve(prefix + digits + suffix);
    if (exists(ascii) || !Files.isDirectory(folder)) {
      return ascii;
    }
    // A URI names the bytes, so this also works where the locale cannot encode the name.
    String base = folder.toUri().toString();
    for (int zero : ZEROS) {
      StringBuilder name = new StringBuilder(prefix);
      digits.chars().forEach(digit -> name.appendCodePoint(zero + digit - '0'));
      String encoded = URLEncoder.encode(name.append(suffix).toString(), StandardCharsets.UTF_8);
      Path localized = Path.of(URI.create(base + encoded));
      if (exists(localized)) {
        return localized;
      }
    }
    return ascii;
  }

  private static boolean exists(Path file) {
    return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
  }
}
