package io.countersign.client.internal.rpm;

import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.rpm.TagTable.Value;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * A package file: the lead, the signature header, the header and the payload. A signature covers
 * only the header, which has the payload's digest. The payload is streamed, and never unpacked.
 */
public final class RpmPackage {
  private static final int MAGIC = 0xedabeedb;
  private static final int LEAD_BYTES = 96;
  private static final int LEAD_VERSION = 4;
  private static final int LEAD_SIGNATURE_TYPE = 78;
  private static final int SIGNATURES_IN_HEADER = 5;
  static final int MOST_HEADER_MIB = 64;
  private static final int MOST_SIGNATURES_MIB = 32;

  // Tags of the signature header.
  private static final int REGION = 62;
  private static final int DSA = 267;
  private static final int RSA = 268;
  private static final int OPENPGP = 278;
  private static final int RESERVED_V6 = 999;
  private static final int RSA_WITH_PAYLOAD = 1002;
  private static final int MD5 = 1004;
  private static final int DSA_WITH_PAYLOAD = 1005;
  private static final int RESERVED = 1008;
  private static final int[] SIGNATURES = {RSA, DSA, OPENPGP, RSA_WITH_PAYLOAD, DSA_WITH_PAYLOAD};
  private static final Map<Integer, String> HEADER_DIGESTS =
      Map.of(269, "SHA-1", 273, "SHA-256", 279, "SHA3-256");

  private final Path file;
  private final byte[] lead;
  private final TagTable signatures;
  private final int signaturesLength;
  private final byte[] header;
  private final RpmHeader fields;
  private final Optional<Octets> md5;
  private final int reservedTag;
  private final int reserved;

  private RpmPackage(Path file, byte[] lead, InputStream in) throws IOException {
    this.file = file;
    this.lead = lead;
    require(lead.length == LEAD_BYTES, "it is cut");
    require(
        (lead[LEAD_VERSION] == 3 || lead[LEAD_VERSION] == 4)
            && ByteBuffer.wrap(lead).getShort(LEAD_SIGNATURE_TYPE) == SIGNATURES_IN_HEADER,
        "its format has an unknown version");
    byte[] table = table(in, MOST_SIGNATURES_MIB);
    this.signatures = new TagTable(table, REGION);
    this.signaturesLength = table.length;
    require(in.readNBytes(padding(table.length)).length == padding(table.length), "it is cut");
    this.header = table(in, MOST_HEADER_MIB);
    HEADER_DIGESTS.forEach(this::checkHeader);
    this.fields = RpmHeader.parse(header);
    this.md5 = signatures.get(MD5, TagTable.BINARY).map(value -> Octets.of(value.bytes()));
    this.reservedTag = signatures.has(RESERVED_V6) ? RESERVED_V6 : RESERVED;
    this.reserved = signatures.get(reservedTag, TagTable.BINARY).map(Value::count).orElse(0);
  }

  public static boolean recognises(byte[] head) {
    return head.length >= Integer.BYTES && ByteBuffer.wrap(head).getInt() == MAGIC;
  }

  /**
   * Reads a package, and checks that its header stands for its payload.
   *
   * @throws FormatException if the file is no package, or a damaged one
   */
  public static RpmPackage read(Path file) throws IOException {
    RpmPackage read = readHeaders(file);
    read.checkPayload();
    return read;
  }

  /**
   * As {@link #read}, and also checks the MD5. That proves nothing, but rpm rejects a wrong one.
   */
  public static RpmPackage readForSigning(Path file) throws IOException {
    RpmPackage read = readHeaders(file);
    // MD5 takes longer than SHA-256, so both run at once.
    CompletableFuture<Boolean> intact = CompletableFuture.supplyAsync(read::hasItsMd5);
    read.checkPayload();
    try {
      if (!intact.join()) {
        throw damaged(file, "its MD5 digest is wrong");
      }
    } catch (CompletionException e) {
      throw new IOException(file + " cannot be read to its end", e.getCause());
    }
    return read;
  }

  /** As {@link #read}, but the payload is not checked. */
  public static RpmPackage readHeaders(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] lead = in.readNBytes(LEAD_BYTES);
      if (!recognises(lead)) {
        throw new FormatException(file + " is not an RPM package: give a file that rpmbuild made");
      }
      try {
        return new RpmPackage(file, lead, in);
      } catch (FormatException e) {
        throw damaged(file, String.valueOf(e.getMessage()));
      }
    }
  }

  private static byte[] table(InputStream in, int mostMib) throws IOException {
    byte[] start = in.readNBytes(TagTable.ROW);
    require(start.length == TagTable.ROW, "it is cut");
    long length = TagTable.length(start);
    require(length <= (long) mostMib << 20, "a header is larger than " + mostMib + " MiB");
    byte[] table = Arrays.copyOf(start, (int) length);
    int rest = table.length - start.length;
    require(in.readNBytes(table, start.length, rest) == rest, "it is cut");
    return table;
  }

  private static int padding(int length) {
    return Math.floorMod(-length, Long.BYTES);
  }

  public long headerStart() {
    return (long) LEAD_BYTES + signaturesLength + padding(signaturesLength);
  }

  private void checkHeader(int tag, String hash) {
    Optional<String> stated = signatures.text(tag, TagTable.STRING);
    require(
        stated.isEmpty() || stated.get().equalsIgnoreCase(DocumentDigests.hash(hash, header).hex()),
        "its header does not match its digest");
  }

  /** Checks that the header stands for the payload. */
  public void checkPayload() throws IOException {
    if (fields.payloadSha256().isEmpty()) {
      throw DetachedSignatures.unsupported(
          file
              + " has no SHA-256 of its payload, as is usual before 4.14, so a signature of its header does not cover it",
          "verify it with 'rpm -K', or build it with rpm 4.14 or later");
    }
    String found = hash("SHA-256", headerStart() + header.length).hex();
    if (!found.equalsIgnoreCase(fields.payloadSha256().get())) {
      throw damaged(file, "its payload does not match the digest in its header");
    }
  }

  private boolean hasItsMd5() {
    try {
      return md5.isEmpty() || md5.get().equals(hash("MD5", headerStart()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Octets hash(String name, long from) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(from);
      return DocumentDigests.read(in, List.of(name)).digests().values().iterator().next();
    }
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new FormatException(problem);
    }
  }

  private static FormatException damaged(Path file, String problem) {
    return new FormatException(
        "%s is damaged: %s. Get or build the package again".formatted(file, problem));
  }

  /** Returns the bytes that a signature covers. They are not copied: do not change them. */
  public byte[] header() {
    return header;
  }

  public boolean isSigned() {
    return Arrays.stream(SIGNATURES).anyMatch(signatures::has);
  }

  public RpmHeader fields() {
    return fields;
  }

  /** Returns what the header says of the package's files and dependencies. */
  public RpmContents contents() {
    try {
      return RpmContents.parse(header);
    } catch (FormatException e) {
      throw damaged(file, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the header's OpenPGP signatures, one packet after another. They are not verified. */
  public byte[] signatures() {
    try {
      Stream<byte[]> packets =
          signatures
              .text(OPENPGP, TagTable.STRINGS)
              .map(all -> Arrays.stream(all.split("\0", -1)).map(Base64.getMimeDecoder()::decode))
              .orElseGet(() ->
                  Stream.of(RSA, DSA)
                      .flatMap(tag -> signatures.get(tag, TagTable.BINARY).stream())
                      .map(Value::bytes));
      return org.bouncycastle.util.Arrays.concatenate(packets.toArray(byte[][]::new));
    } catch (IllegalArgumentException | FormatException e) {
      throw damaged(file, "its signatures are malformed");
    }
  }

  /** Writes the package with this OpenPGP signature in place of all earlier ones. */
  public void writeSigned(byte[] packet, boolean rsa, WritableByteChannel target)
      throws IOException {
    byte[] table = signedWith(packet, rsa).encode();
    OutputStream out = Channels.newOutputStream(target);
    out.write(lead);
    out.write(table);
    out.write(new byte[padding(table.length)]);
    try (FileChannel in = FileChannel.open(file)) {
      for (long at = headerStart(); at < in.size(); ) {
        at += in.transferTo(at, in.size() - at, target);
      }
    }
  }

  private TagTable signedWith(byte[] packet, boolean rsa) {
    TagTable table = new TagTable(signatures);
    table.remove(SIGNATURES);
    table.put(rsa ? RSA : DSA, Value.binary(packet));
    if (fields.format() >= 6) {
      String text = Base64.getEncoder().encodeToString(packet) + "\0";
      table.put(OPENPGP, new Value(TagTable.STRINGS, 1, StandardCharsets.US_ASCII.encode(text)));
    }
    // The payload stays at its offset if the reserved space allows it, as with rpmsign.
    int left = reserved + signaturesLength - table.encodedLength();
    if (reserved > 0 && left > 0) {
      table.put(reservedTag, Value.binary(new byte[left]));
    }
    return table;
  }
}
