package io.countersign.deploy.keyfile.internal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key file, written {@code FILE} or {@code FILE#FINGERPRINT}.
 *
 * @param fingerprint of an OpenPGP key in it, or its long key id, in upper case; may be empty
 */
public record KeyLocation(Path file, String fingerprint) {
  private static final Pattern CHOICE = Pattern.compile("(.+)#(?:0x)?((?:\\p{XDigit} *){16,40})!?");

  public static KeyLocation of(Path written) {
    Matcher choice = CHOICE.matcher(written.toString());
    return choice.matches() && !Files.exists(written)
        ? new KeyLocation(
            Path.of(choice.group(1)), choice.group(2).replace(" ", "").toUpperCase(Locale.ROOT))
        : new KeyLocation(written, "");
  }

  /** Returns what follows the file's name. */
  public String suffix() {
    return fingerprint.isEmpty() ? "" : "#" + fingerprint;
  }
}
