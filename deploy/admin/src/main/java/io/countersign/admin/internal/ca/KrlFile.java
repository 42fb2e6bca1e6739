package io.countersign.admin.internal.ca;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * An OpenSSH key revocation list (PROTOCOL.krl). OpenSSH's lists have no signature, so the ring
 * signs a CRL, which its devices remember, and this file repeats the serial numbers.
 */
public record KrlFile(OutputFile file, PublicKey authority) {
  private static final byte[] MAGIC_AND_VERSION =
      HexFormat.of().parseHex("5353484b524c0a0000000001");
  private static final int HEADER_BYTES = 44;
  private static final byte CERTIFICATES = 1;
  private static final byte SERIAL_LIST = 0x20;

  /** Fails unless the file is absent, or a list that this class wrote for the key. */
  public void requireOwn() {
    file.requireReplaceable(content -> serials(content).isPresent());
  }

  /** Writes the list, unless that would undo a revocation in the present file. */
  public void write(RevocationList crl) throws InterruptedException {
    List<Long> serials =
        crl.entries().stream()
            .map(Revocation::serial)
            .filter(serial -> serial.signum() > 0 && serial.bitLength() <= Long.SIZE)
            .sorted()
            .map(BigInteger::longValue)
            .toList();
    Set<Long> lost = new TreeSet<>(file.content().flatMap(this::serials).orElse(List.of()));
    serials.forEach(lost::remove);
    if (!lost.isEmpty() && !file.isForced()) {
      throw new AdminException(
          AdminException.Reason.INTEGRITY,
          "%s revokes the serial number %s, which the ring's list lacks: delete any .pending file beside it, and run 'countersign ca crl --ssh --recover' or revoke it again"
              .formatted(file, Long.toUnsignedString(lost.iterator().next())));
    }
    file.write(
        encode(crl.number().longValue(), crl.thisUpdate().getEpochSecond(), serials),
        content -> serials(content).isPresent());
  }

  private Octets encode(long version, long date, List<Long> serials) {
    byte[] issuer = SshEncoding.strings(SshEncoding.key(authority), new byte[0]);
    int section = issuer.length + 1 + Integer.BYTES + serials.size() * Long.BYTES;
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + 1 + Integer.BYTES + section);
    out.put(MAGIC_AND_VERSION).putLong(version).putLong(date).position(HEADER_BYTES);
    out.put(CERTIFICATES)
        .putInt(section)
        .put(issuer)
        .put(SERIAL_LIST)
        .putInt(serials.size() * Long.BYTES);
    serials.forEach(out::putLong);
    return Octets.of(out.array());
  }

  private Optional<List<Long>> serials(Octets content) {
    int start = encode(0, 0, List.of()).length();
    if (content.length() < start) {
      return content.length() == 0 ? Optional.of(List.of()) : Optional.empty();
    }
    ByteBuffer in = content.asBuffer();
    List<Long> serials =
        IntStream.range(0, (content.length() - start) / Long.BYTES)
            .mapToObj(i -> in.getLong(start + i * Long.BYTES))
            .toList();
    in.position(MAGIC_AND_VERSION.length);
    return encode(in.getLong(), in.getLong(), serials).equals(content)
        ? Optional.of(serials)
        : Optional.empty();
  }
}
