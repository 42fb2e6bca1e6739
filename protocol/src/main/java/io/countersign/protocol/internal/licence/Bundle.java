package io.countersign.protocol.internal.licence;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A tar file with two entries: {@code licence.jws}, then {@code package}. It is read once, from its
 * start, and nothing after the package is read.
 */
public final class Bundle implements Closeable {
  private static final String CHECK = "licence:bundle";
  private static final String LICENCE = "licence.jws";
  private static final String PACKAGE = "package";
  private static final int BLOCK = 512;
  private static final int BUFFER = 256 * 1024;

  // Offsets in a ustar header.
  private static final int MODE = 100;
  private static final int SIZE = 124;
  private static final int CHECKSUM = 148;
  private static final int TYPE = 156;
  private static final int MAGIC = 257;

  private final InputStream in;
  private final String licence;
  private final long size;

  private Bundle(InputStream in) throws IOException {
    this.in = in;
    long length = entry(in, LICENCE);
    require(length <= Statement.MAX_CHARS, "the bundle's licence has more than 4 KiB");
    licence =
        Licences.text(
            "the bundle's licence",
            Arrays.copyOf(read(in, (int) length + padding(length)), (int) length));
    size = entry(in, PACKAGE);
  }

  /**
   * Opens a bundle and reads up to its package.
   *
   * @throws EvidenceException {@code licence:bundle}
   */
  public static Bundle open(Path file) throws IOException {
    return open(Files.newInputStream(file));
  }

  /** As {@link #open(Path)}. The bundle closes the stream. */
  public static Bundle open(InputStream in) throws IOException {
    try {
      return new Bundle(in);
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /** Returns the compact JWS, which is not yet verified. */
  public String licence() {
    return licence;
  }

  /**
   * Copies the package, once. The copy is the licensed package only if this returns.
   *
   * @throws EvidenceException {@code licence:hash}
   */
  public void copyPackage(Licence verified, OutputStream out) throws IOException {
    Licences.requireSize(verified, size);
    copy(verified, in, out);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  /**
   * Writes a bundle. The output is usable only if this returns.
   *
   * @throws EvidenceException {@code licence:hash} if the content is not the licence's package
   */
  public static void write(String licence, InputStream content, OutputStream out)
      throws IOException {
    if (!(Statement.unverified(licence) instanceof Licence stated)) {
      throw new EvidenceException(CHECK, "a bundle needs a licence, not a latest statement");
    }
    out.write(head(licence, stated.size()));
    copy(stated, content, out);
    Licences.requireSize(
        stated, stated.size() + content.transferTo(OutputStream.nullOutputStream()));
    out.write(tail(stated.size()));
  }

  /** Returns the bytes of a bundle before its package. */
  public static byte[] head(String licence, long size) {
    int second = BLOCK + licence.length() + padding(licence.length());
    byte[] head = Arrays.copyOf(header(LICENCE, licence.length()), second + BLOCK);
    put(head, BLOCK, licence);
    System.arraycopy(header(PACKAGE, size), 0, head, second, BLOCK);
    return head;
  }

  /** Returns the bytes of a bundle after its package. */
  public static byte[] tail(long size) {
    return new byte[padding(size) + 2 * BLOCK];
  }

  private static void copy(Licence licence, InputStream from, OutputStream to) throws IOException {
    MessageDigest digest;
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
    byte[] buffer = new byte[BUFFER];
    long done = 0;
    int count;
    do {
      count = from.readNBytes(buffer, 0, (int) Math.min(BUFFER, licence.size() - done));
      digest.update(buffer, 0, count);
      to.write(buffer, 0, count);
      done += count;
    } while (count > 0);
    Licences.requirePackage(licence, done, Octets.of(digest.digest()));
  }

  private static byte[] header(String name, long size) {
    byte[] header = new byte[BLOCK];
    put(header, 0, name);
    put(header, MODE, String.join("\0", "0000644", "0000000", "0000000"));
    put(header, SIZE, "%011o\0%011o".formatted(size, 0));
    put(header, TYPE, "0");
    put(header, MAGIC, String.join("\0", "ustar", "00"));
    put(header, CHECKSUM, "%06o\0 ".formatted(checksum(header)));
    return header;
  }

  /** Reads the header of a regular file of that name, and returns the file's size. */
  private static long entry(InputStream in, String name) throws IOException {
    byte[] header = in.readNBytes(BLOCK);
    require(
        header.length == BLOCK
            && new String(header, StandardCharsets.ISO_8859_1).startsWith(name + "\0")
            && header[TYPE] == '0'
            && octal(header, CHECKSUM, 8) == checksum(header)
            && octal(header, SIZE, 12) >= 0,
        "the file is damaged or is no bundle: entry %s is missing; 'countersign release' makes bundles"
            .formatted(name));
    return octal(header, SIZE, 12);
  }

  private static long octal(byte[] header, int at, int length) {
    String digits = new String(header, at, length, StandardCharsets.ISO_8859_1).trim();
    return digits.matches("[0-7]+") ? Long.parseLong(digits, 8) : -1;
  }

  private static int checksum(byte[] header) {
    int sum = 0;
    for (int i = 0; i < BLOCK; i++) {
      sum += i >= CHECKSUM && i < TYPE ? ' ' : header[i] & 0xff;
    }
    return sum;
  }

  private static byte[] read(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    require(bytes.length == length, "the bundle is cut short: get it again");
    return bytes;
  }

  private static void put(byte[] into, int at, String text) {
    System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, into, at, text.length());
  }

  private static int padding(long size) {
    return (int) (-size & (BLOCK - 1));
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
