package io.countersign.deploy.guards;

import io.countersign.deploy.config.internal.EnrolmentFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Searches files for a prime of an RSA key of which only the modulus is known: as big-endian bytes,
 * libcrypto's limbs or a BigInteger's words, and inside hex or Base64 text.
 *
 * <p>Arguments: an enrolment request, then files and directories. Exits with 1 if it finds a prime.
 * First, as a control, it must find the prime of another key that it plants in each form.
 */
public final class FactorScan {
  private static final int CHUNK = 64 << 10;
  private static final int OVERLAP = 1024;
  private static final byte[] ZEROS = new byte[OVERLAP + CHUNK];
  private static final Pattern TEXT = Pattern.compile("(?<![\\w+/-])[\\w+/-]{250,}+");
  private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]{250,}+");

  private final BigInteger modulus;
  private final int length;

  private FactorScan(BigInteger modulus) {
    this.modulus = modulus;
    this.length = (modulus.bitLength() + 15) / 16;
  }

  public static void main(String[] args) throws IOException {
    FactorScan scan =
        new FactorScan(EnrolmentFile.read(Path.of(args[0])).enrolment().publicKey().getModulus());
    control(scan.length);
    long bytes = 0;
    for (String root : List.of(args).subList(1, args.length)) {
      try (Stream<Path> all = Files.walk(Path.of(root))) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          bytes += Files.size(file);
          try (InputStream in = Files.newInputStream(file)) {
            if (scan.findsIn(in)) {
              System.out.println("a prime of the key is in " + file);
              System.exit(1);
            }
          }
        }
      }
    }
    System.out.println("no prime of the key in " + bytes + " bytes");
  }

  /** The search asks only for a divisor, so the planted factor need not be a prime. */
  private static void control(int length) throws IOException {
    Random random = new Random(1);
    BigInteger[] factors = new BigInteger[2];
    Arrays.setAll(
        factors, i -> new BigInteger(8 * length, random).setBit(8 * length - 1).setBit(0));
    FactorScan scan = new FactorScan(factors[0].multiply(factors[1]));
    byte[] signed = factors[0].toByteArray();
    List<byte[]> forms = new ArrayList<>();
    for (int word : new int[] {1, Integer.BYTES, length}) {
      forms.add(scan.reversed(signed, 1, word));
    }
    forms.add(HexFormat.of().formatHex(signed).getBytes(StandardCharsets.US_ASCII));
    forms.add(Base64.getEncoder().encode(signed));
    for (byte[] form : forms) {
      byte[] planted = new byte[CHUNK + OVERLAP];
      System.arraycopy(form, 0, planted, CHUNK - 51, form.length);
      if (!scan.findsIn(new ByteArrayInputStream(planted))) {
        throw new IllegalStateException("planted form " + forms.indexOf(form) + " is not found");
      }
    }
  }

  private boolean findsIn(InputStream in) throws IOException {
    byte[] chunk = new byte[OVERLAP + CHUNK];
    for (int read; (read = in.readNBytes(chunk, OVERLAP, CHUNK)) > 0; ) {
      int end = OVERLAP + read;
      if (!Arrays.equals(chunk, ZEROS) && (inBytes(chunk, end) || inText(chunk, end))) {
        return true;
      }
      System.arraycopy(chunk, read, chunk, 0, OVERLAP);
    }
    return false;
  }

  /** Tries only windows that look random, which have well over length / 2 different bytes. */
  private boolean inBytes(byte[] data, int end) {
    int[] counts = new int[256];
    int distinct = 0;
    for (int i = 0; i < end; i++) {
      distinct += counts[data[i] & 0xff]++ == 0 ? 1 : 0;
      if (i >= length) {
        distinct -= --counts[data[i - length] & 0xff] == 0 ? 1 : 0;
      }
      int from = i + 1 - length;
      if (from >= 0 && distinct > length * 9 / 16 && isFactorAt(data, from)) {
        return true;
      }
    }
    return false;
  }

  private boolean isFactorAt(byte[] data, int from) {
    for (int word : new int[] {1, Integer.BYTES, length}) {
      boolean full = data[from + word - 1] < 0;
      boolean odd = (data[from + length - word] & 1) == 1;
      if (full && odd && modulus.mod(new BigInteger(1, reversed(data, from, word))).signum() == 0) {
        return true;
      }
    }
    return false;
  }

  /** Copies a window, reversing each word of this many bytes. */
  private byte[] reversed(byte[] data, int from, int word) {
    byte[] copy = new byte[length];
    for (int start = 0; start < length; start += word) {
      for (int i = 0; i < word; i++) {
        copy[start + i] = data[from + start + word - 1 - i];
      }
    }
    return copy;
  }

  private boolean inText(byte[] data, int end) {
    Matcher runs = TEXT.matcher(new String(data, 0, end, StandardCharsets.ISO_8859_1));
    while (runs.find()) {
      if (decodings(runs.group()).stream().anyMatch(bytes -> inBytes(bytes, bytes.length))) {
        return true;
      }
    }
    return false;
  }

  /** Decodes text from each offset at which a value may begin. */
  private static List<byte[]> decodings(String run) {
    List<byte[]> all = new ArrayList<>();
    String standard = run.replace('-', '+').replace('_', '/') + "AAA";
    for (int skip = 0; skip < 4; skip++) {
      all.add(Base64.getDecoder().decode(whole(standard, skip, 4)));
    }
    for (Matcher hex = HEX.matcher(run); hex.find(); ) {
      all.add(HexFormat.of().parseHex(whole(hex.group(), 0, 2)));
      all.add(HexFormat.of().parseHex(whole(hex.group(), 1, 2)));
    }
    return all;
  }

  private static String whole(String text, int skip, int unit) {
    return text.substring(skip, text.length() - (text.length() - skip) % unit);
  }
}
