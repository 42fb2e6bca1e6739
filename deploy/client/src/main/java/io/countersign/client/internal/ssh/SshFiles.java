package io.countersign.client.internal.ssh;

import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The reader of OpenSSH's public keys and certificates: one line, or the form of RFC 4716 that
 * PuTTY writes.
 */
public final class SshFiles {
  private static final int MAX_BYTES = 128 * 1024;
  private static final String KEY = "(?:ssh|ecdsa|sk)-\\S{1,80}+\\h++(AAAA[\\w+/=]++)";
  private static final Pattern LINE = Pattern.compile("(?m)^\\h*+" + KEY);

  /** Also finds a key with something in front of it, except in a comment. */
  private static final Pattern ANY_LINE = Pattern.compile("(?m)^\\h*+(?!#).*?" + KEY);

  private static final Pattern BLOCK_START = Pattern.compile("---- BEGIN SSH2");
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^(AAAA[\\w+/=\\s]++)---- END SSH2 PUBLIC KEY");

  /** What people give in place of a key's line. The first that is found names the mistake. */
  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake(
              "PuTTY-User-Key-File",
              "holds a private key of PuTTY: give its public key, from 'puttygen FILE -L'"),
          new Mistake(
              "PRIVATE KEY",
              "holds a private key: give its .pub file, which 'ssh-keygen -y -f FILE' prints"),
          new Mistake(
              "-----BEGIN PUBLIC KEY",
              "holds a public key in PEM: convert it with 'ssh-keygen -i -m PKCS8 -f FILE'"),
          new Mistake(
              "-----BEGIN RSA PUBLIC KEY",
              "holds a public key in PEM: convert it with 'ssh-keygen -i -m PEM -f FILE'"),
          new Mistake(
              "-----BEGIN (NEW )?CERTIFICATE",
              "holds an X.509 certificate or request: leave out --ssh, or give a .pub file"),
          new Mistake("---- BEGIN SSH2", "has a key that is damaged or cut: get it again"),
          new Mistake(
              "(?m)^\\h*+(?!#)(?=.*?" + KEY + ")(.*,)?(restrict|cert-authority|no-|[\\w-]++=\")",
              "has options of authorized_keys in front of the key. A certificate does not inherit"
                  + " them: remove them, and give those that you want with --option"),
          new Mistake(
              ANY_LINE.pattern(),
              "has other text in front of the key, such as a quote or the host name that"
                  + " ssh-keyscan prints: remove it"),
          new Mistake(KEY, "has its key in a comment: remove the # in front of it"),
          new Mistake(
              "(?m)^\\h*+AAAA",
              "lacks the key's type, such as ssh-ed25519, on the line of the key: give the whole"
                  + " .pub file, without line breaks"),
          new Mistake("(SHA256|MD5):", "holds a fingerprint, and not the key: give the .pub file"));

  private record Mistake(Pattern sign, String advice) {
    Mistake(String sign, String advice) {
      this(Pattern.compile(sign), advice);
    }
  }

  private SshFiles() {}

  /**
   * Returns the one encoded key or certificate in a file.
   *
   * @throws IllegalArgumentException if it has none or several
   */
  public static Octets read(Path file) throws IOException {
    String text = text(file);
    if (count(text) > 1) {
      throw new IllegalArgumentException(
          "%s holds %d OpenSSH keys or certificates: give one .pub file"
              .formatted(file, count(text)));
    }
    return all(file, text).get(0);
  }

  /**
   * Returns every key and certificate in a file.
   *
   * @throws IllegalArgumentException if it has none, or one cannot be read
   */
  public static List<Octets> readAll(Path file) throws IOException {
    String text = text(file);
    if (isBlocks(text) && LINE.matcher(text).find()) {
      throw new IllegalArgumentException(
          file + " mixes OpenSSH's form of keys with PuTTY's: put them into two files");
    }
    return all(file, text);
  }

  private static String text(Path file) throws IOException {
    byte[] bytes = TextFile.bytes(file, MAX_BYTES);
    if (bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(file + " has more than 128 KiB: give one .pub file");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static long count(String text) {
    return (isBlocks(text) ? BLOCK_START : ANY_LINE).matcher(text).results().count();
  }

  private static boolean isBlocks(String text) {
    return BLOCK_START.matcher(text).find();
  }

  private static List<Octets> all(Path file, String text) {
    List<String> found =
        (isBlocks(text) ? BLOCK : LINE).matcher(text).results().map(key -> key.group(1)).toList();
    if (found.isEmpty() || found.size() < count(text)) {
      throw new IllegalArgumentException(file + " " + mistake(text));
    }
    return found.stream().map(key -> decoded(file, key)).toList();
  }

  private static Octets decoded(Path file, String base64) {
    try {
      Octets blob = Octets.of(Base64.getMimeDecoder().decode(base64));
      String unusedType = SshEncoding.text(blob.asBuffer());
      return blob;
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw new IllegalArgumentException(
          file + " is damaged or cut, perhaps by a line break: get it again", e);
    }
  }

  private static String mistake(String text) {
    return MISTAKES.stream()
        .filter(one -> one.sign().matcher(text).find())
        .map(Mistake::advice)
        .findFirst()
        .orElse(
            (text.isBlank() ? "is empty" : "holds no OpenSSH key or certificate")
                + ": give one .pub file");
  }
}
