package io.countersign.admin.internal.signing.ca;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.signing.ca.KrlSections.Section;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * An OpenSSH key revocation list. OpenSSH's lists have no signature, so the ring signs a CRL, which
 * its devices remember, and the last section of this file repeats the serial numbers. The sections
 * before it hold key IDs and what other programs have revoked, and are kept.
 */
public record KrlFile(OutputFile file, PublicKey authority) {
  private static final byte SERIAL_LIST = 0x20;
  private static final byte KEY_IDS = 0x23;
  private static final int MAX_BYTES = 64 * 1024 * 1024;

  /** Fails unless the file is absent, or a list that is not just another authority's. */
  public void requireOwn() {
    byte[] key = SshEncoding.strings(SshEncoding.key(authority));
    List<Section> certificates =
        present().stream().filter(one -> one.type() == KrlSections.CERTIFICATES).toList();
    boolean foreign =
        !certificates.isEmpty()
            && certificates.stream().noneMatch(one -> KrlSections.startsWith(one.data(), key));
    file.requireReplaceable(start -> KrlSections.isKrl(start) && !foreign);
  }

  /** Writes the list, unless that would undo a revocation in the present file. */
  public void write(RevocationList crl) throws InterruptedException {
    write(crl, List.of());
  }

  /** As the other overload, and also revokes all certificates with one of these key IDs. */
  public void write(RevocationList crl, List<Octets> ids) throws InterruptedException {
    write(
        crl.number().longValue(),
        crl.thisUpdate().getEpochSecond(),
        crl.entries().stream()
            .map(Revocation::serial)
            .filter(serial -> serial.signum() > 0 && serial.bitLength() <= Long.SIZE)
            .sorted()
            .map(BigInteger::longValue)
            .toList(),
        ids);
  }

  void write(long version, long date, List<Long> serials, List<Octets> ids)
      throws InterruptedException {
    requireOwn();
    List<Section> sections = new ArrayList<>(present());
    Optional<List<Long>> former =
        sections.isEmpty() ? Optional.empty() : serials(sections.get(sections.size() - 1));
    if (former.isPresent()) {
      sections.remove(sections.size() - 1);
      Set<Long> lost = new TreeSet<>(former.get());
      serials.forEach(lost::remove);
      if (!lost.isEmpty() && !file.isForced()) {
        throw new AdminException(
            AdminException.Reason.INTEGRITY,
            "%s revokes the serial number %s, which the ring's list lacks: delete any .pending file beside it, and run 'countersign ca crl --ssh --recover' or revoke it again"
                .formatted(file, Long.toUnsignedString(lost.iterator().next())));
      }
    }
    for (Octets id : ids) {
      Section byId = section(KEY_IDS, SshEncoding.strings(id.toByteArray()));
      if (!sections.contains(byId)) {
        sections.add(byId);
      }
    }
    sections.add(section(serials));
    file.write(KrlSections.encode(version, date, sections), KrlSections::isKrl);
  }

  /** Returns the sections of the present file; none if it is absent or no KRL. */
  private List<Section> present() {
    Optional<Octets> content = file.content(MAX_BYTES + 1).filter(KrlSections::isKrl);
    if (content.isEmpty()) {
      return List.of();
    }
    return content
        .filter(whole -> whole.length() <= MAX_BYTES)
        .flatMap(KrlSections::read)
        .orElseThrow(() ->
            new AdminException(
                AdminException.Reason.LOCAL,
                "%s is a revocation list that is damaged, signed or over 64 MiB, and replacing it could undo revocations: name another --output, and compare them with 'ssh-keygen -Q -l -f'"
                    .formatted(file)));
  }

  private Section section(List<Long> serials) {
    ByteBuffer list = ByteBuffer.allocate(serials.size() * Long.BYTES);
    serials.forEach(list::putLong);
    return section(SERIAL_LIST, list.array());
  }

  private Section section(byte kind, byte[] entries) {
    byte[] issuer = SshEncoding.strings(SshEncoding.key(authority), new byte[0]);
    ByteBuffer out = ByteBuffer.allocate(issuer.length + 1 + Integer.BYTES + entries.length);
    out.put(issuer).put(kind).put(SshEncoding.strings(entries));
    return new Section(KrlSections.CERTIFICATES, Octets.of(out.array()));
  }

  /** Returns the serial numbers of a section that has the form of this class's. */
  private Optional<List<Long>> serials(Section found) {
    int start = section(List.of()).data().length();
    ByteBuffer in = found.data().asBuffer();
    List<Long> serials =
        IntStream.range(0, (found.data().length() - start) / Long.BYTES)
            .mapToObj(i -> in.getLong(start + i * Long.BYTES))
            .toList();
    return section(serials).equals(found) ? Optional.of(serials) : Optional.empty();
  }
}
