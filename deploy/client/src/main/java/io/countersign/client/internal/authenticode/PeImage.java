package io.countersign.client.internal.authenticode;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.bouncycastle.util.Pack;

/**
 * Parses a Portable Executable for Authenticode: a Windows program, library or driver, or a UEFI
 * binary.
 */
final class PeImage implements Binary {
  private static final int HEADER_POINTER = 0x3c;
  private static final int MZ = 0x5a4d;
  private static final int PE = 0x4550;

  // Offsets from the start of the PE header.
  private static final int SECTION_COUNT = 6;
  private static final int OPTIONAL_SIZE = 20;
  private static final int CHARACTERISTICS = 22;
  private static final int OPTIONAL_HEADER = 24;
  private static final int HEADERS_SIZE = 84;
  private static final int CHECKSUM = 88;
  private static final int SUBSYSTEM = 92;

  /** From the magic numbers of PE32 and PE32+ to the offset of their data directories. */
  private static final Map<Integer, Integer> DIRECTORIES = Map.of(0x10b, 120, 0x20b, 136);

  private static final int CERTIFICATE_DIRECTORY = 4;
  private static final int SECTION_BYTES = 40;
  private static final int SECTION_SIZE = 16;
  private static final int SECTION_START = 20;
  private static final int IS_DLL = 0x2000;
  private static final Set<Integer> UEFI_SUBSYSTEMS = Set.of(10, 11, 12, 13);

  /** The revision and the type of a WIN_CERTIFICATE that holds a SignedData. */
  private static final int SIGNED_DATA = 0x0002_0200;

  private static final long MAX_CONTENT = (1L << 32) - MAX_SIGNATURE_BYTES;

  private record Section(long start, long size) {}

  private final FileBytes file;
  private final long header;
  private final Type type;

  /** The place of the certificate table's address and size. */
  private final long directory;

  /** The start of the certificate table, or the end of a file without one. */
  private final long contentEnd;

  PeImage(FileBytes file) throws IOException {
    this.file = file;
    header = file.u32(HEADER_POINTER);
    if (UEFI_SUBSYSTEMS.contains(file.u16(header + SUBSYSTEM))) {
      type = Type.UEFI;
    } else {
      type = (file.u16(header + CHARACTERISTICS) & IS_DLL) == 0 ? Type.EXE : Type.DLL;
    }
    directory = findDirectory();
    contentEnd = findContentEnd();
    if (contentEnd > MAX_CONTENT) {
      throw file.refused("would exceed Authenticode's 4 GiB", "split it");
    }
    checkSections();
  }

  static boolean recognises(byte[] head) {
    ByteBuffer bytes = ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN);
    if (head.length < HEADER_POINTER + Integer.BYTES || bytes.getShort(0) != MZ) {
      return false;
    }
    int at = bytes.getInt(HEADER_POINTER);
    return at > 0 && at <= head.length - Integer.BYTES && bytes.getInt(at) == PE;
  }

  private long findDirectory() throws IOException {
    Integer first = DIRECTORIES.get(file.u16(header + OPTIONAL_HEADER));
    if (first == null) {
      throw file.damaged("it is neither PE32 nor PE32+");
    }
    if (file.u32(header + first - Integer.BYTES) <= CERTIFICATE_DIRECTORY) {
      throw file.refused(
          "has no place for a signature in its header", "link it with all data directories");
    }
    return header + first + CERTIFICATE_DIRECTORY * Long.BYTES;
  }

  private long findContentEnd() throws IOException {
    long start = file.u32(directory);
    long size = file.u32(directory + Integer.BYTES);
    if (size == 0 || isDropped(start, size)) {
      return file.size();
    }
    if (start + size != file.size()) {
      throw file.refused(
          "is damaged (it does not end with the signatures that it lists)",
          "copy it again, or run 'osslsigncode remove-signature' on the original before you edit it");
    }
    file.require(
        start == aligned(start) && size <= MAX_SIGNATURE_BYTES,
        "its signatures are misaligned or exceed 1 MiB");
    return start;
  }

  /**
   * Returns true if no certificate table is at the listed place. Resource editors drop the table
   * and keep its entry. All of the file is then content, so no byte escapes the digest.
   */
  private boolean isDropped(long start, long size) throws IOException {
    return start >= file.size()
        || (start + size != file.size()
            && start + Long.BYTES <= file.size()
            && file.u32(start + Integer.BYTES) != SIGNED_DATA);
  }

  @Override
  public List<String> notices() throws IOException {
    return contentEnd == file.size() && file.u32(directory + Integer.BYTES) != 0
        ? List.of(
            "its header lists a signature that the file no longer has, and the new one replaces that entry. If you did not edit the file, check that it is not cut")
        : List.of();
  }

  /**
   * Checks that all sections lie within the file, and that a UEFI binary's are adjacent. Firmware
   * hashes section by section, which equals the file's order only without gaps.
   */
  private void checkSections() throws IOException {
    long end = file.u32(header + HEADERS_SIZE);
    file.require(end <= contentEnd, "its headers are cut");
    boolean adjacent = true;
    for (Section section : sections(end)) {
      adjacent &= section.start() == end;
      end = section.start() + section.size();
      file.require(end <= contentEnd, "a section is cut");
    }
    if (type == Type.UEFI && !adjacent) {
      throw file.unsupported(
          "has gaps or overlaps between its sections, so verifiers disagree on its digest",
          "link it without them");
    }
  }

  /** Returns the sections that have data, in the file's order. */
  private List<Section> sections(long headersEnd) throws IOException {
    long first = header + OPTIONAL_HEADER + file.u16(header + OPTIONAL_SIZE);
    long end = first + (long) SECTION_BYTES * file.u16(header + SECTION_COUNT);
    file.require(
        directory + Long.BYTES <= first && end <= headersEnd, "its headers have a wrong size");
    List<Section> sections = new ArrayList<>();
    for (long at = first; at < end; at += SECTION_BYTES) {
      sections.add(new Section(file.u32(at + SECTION_START), file.u32(at + SECTION_SIZE)));
    }
    sections.removeIf(section -> section.size() == 0);
    sections.sort(Comparator.comparingLong(Section::start));
    return sections;
  }

  @Override
  public Type type() {
    return type;
  }

  private long checksumOffset() {
    return header + CHECKSUM;
  }

  @Override
  public void digest(MessageDigest digest) throws IOException {
    file.copy(0, checksumOffset(), digest::update);
    file.copy(checksumOffset() + Integer.BYTES, directory, digest::update);
    file.copy(directory + Long.BYTES, contentEnd, digest::update);
    digest.update(new byte[(int) (aligned(contentEnd) - contentEnd)]);
  }

  @Override
  public List<byte[]> signatures() throws IOException {
    List<byte[]> all = new ArrayList<>();
    long at = contentEnd;
    while (at < file.size()) {
      long length = file.u32(at);
      file.require(
          length > Long.BYTES
              && at + length <= file.size()
              && file.u32(at + Integer.BYTES) == SIGNED_DATA,
          "its certificate table holds something other than signatures");
      long next = Math.min(at + aligned(length), file.size());
      all.add(file.read(at + Long.BYTES, (int) (next - at) - Long.BYTES).array());
      at = next;
    }
    return all;
  }

  /** Fills an empty file with the content and a certificate table of these signatures. */
  void writeWith(List<byte[]> signatures, Path copy) throws IOException {
    try (FileChannel out = FileChannel.open(copy, StandardOpenOption.WRITE)) {
      file.copyTo(contentEnd, out);
      OutputStream bytes = Channels.newOutputStream(out);
      long start = aligned(contentEnd);
      bytes.write(new byte[(int) (start - contentEnd)]);
      for (byte[] signature : signatures) {
        int length = (int) aligned(signature.length);
        bytes.write(words(Long.BYTES + length, SIGNED_DATA));
        bytes.write(Arrays.copyOf(signature, length));
      }
      out.position(directory);
      bytes.write(words((int) start, (int) (out.size() - start)));
      out.position(checksumOffset());
      bytes.write(words(0));
      out.position(checksumOffset());
      bytes.write(words(checksum(copy)));
    }
  }

  /** Returns the one's complement sum of an aligned file's 16-bit words, plus its length. */
  private static int checksum(Path image) throws IOException {
    try (FileBytes whole = new FileBytes(image)) {
      LongAdder total = new LongAdder();
      whole.copy(0, whole.size(), piece -> total.add(sum(piece.order(ByteOrder.LITTLE_ENDIAN))));
      return (int) ((total.sum() - 1) % 0xffff + 1 + whole.size());
    }
  }

  private static long sum(ByteBuffer piece) {
    long sum = 0;
    for (int at = 0; at < piece.limit(); at += Integer.BYTES) {
      sum += Integer.toUnsignedLong(piece.getInt(at));
    }
    return sum;
  }

  private static byte[] words(int... values) {
    return Pack.intToLittleEndian(values);
  }

  private static long aligned(long offset) {
    return offset + Math.floorMod(-offset, Long.BYTES);
  }
}
