package io.countersign.admin.internal.signing.ca;

import static io.countersign.protocol.internal.ssh.SshEncoding.string;
import static io.countersign.protocol.internal.ssh.SshEncoding.text;

import io.countersign.client.ca.internal.Serials;
import io.countersign.client.internal.ssh.SshFiles;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The OpenSSH certificates that one command revokes. No rule for issuing applies to them, because
 * an imported key has signed whatever ssh-keygen allows.
 */
public final class SshRevocations {
  /** Also as ssh-keygen prints the numbers of a certificate or of a revocation list. */
  private static final Pattern SERIALS =
      Pattern.compile("(?i)(?:serial:?\\h*+)?([1-9][0-9]{0,19})(?:-([1-9][0-9]{0,19}))?");

  /** About as many as a CRL holds. */
  private static final int MOST = 150_000;

  private static final int DSA_FIELDS = 4;

  /** The options, the extensions, a reserved field and the CA. */
  private static final int STRINGS_AFTER_TIMES = 4;

  private final Set<BigInteger> serials = new LinkedHashSet<>();
  private final Set<Octets> ids = new LinkedHashSet<>();

  public List<BigInteger> serials() {
    return List.copyOf(serials);
  }

  /** Returns the key IDs of the certificates without a serial number, ssh-keygen's default. */
  public List<Octets> ids() {
    return List.copyOf(ids);
  }

  /** Adds a decimal serial number, or a range such as {@code 10-20}. */
  public void addSerials(String typed) {
    Matcher range = SERIALS.matcher(typed.strip());
    if (!range.matches()) {
      throw noSerial(typed);
    }
    BigInteger first = new BigInteger(range.group(1));
    BigInteger last = range.group(2) == null ? first : new BigInteger(range.group(2));
    if (last.bitLength() > Long.SIZE || last.compareTo(first) < 0) {
      throw noSerial(typed);
    }
    if (last.subtract(first).compareTo(BigInteger.valueOf(MOST - serials.size())) >= 0) {
      throw new IllegalArgumentException(
          "the ring's list holds at most 150,000 serial numbers: add a longer range to the KRL with 'ssh-keygen -k -u'");
    }
    for (BigInteger one = first; one.compareTo(last) <= 0; one = one.add(BigInteger.ONE)) {
      serials.add(one);
    }
  }

  /** Adds the serial numbers on each line of a file. */
  public void addSerialsIn(Path file) throws IOException {
    Serials.forEachLine(file, this::addSerials);
  }

  private static IllegalArgumentException noSerial(String typed) {
    return new IllegalArgumentException(
        "'%s' is no serial number of an SSH certificate: give the decimal number that sshd logs, or if that is 0, the certificate's file"
            .formatted(Name.printable(typed)));
  }

  /**
   * Adds each certificate in a file.
   *
   * @throws IllegalArgumentException unless the key signed it
   */
  public void addCertificate(Path file, PublicKey authority) throws IOException {
    List<Octets> blobs = SshFiles.readAll(file);
    try {
      blobs.forEach(blob -> add(blob, authority));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(file + " is damaged or cut: get it again", e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }

  private void add(Octets blob, PublicKey authority) {
    ByteBuffer in = blob.asBuffer();
    String type = SshCertificate.keyTypeOf(text(in));
    byte[] unusedNonce = string(in);
    skip(in, type.equals("ssh-dss") ? DSA_FIELDS : SshCertificate.fieldsOf(type));
    long serial = in.getLong();
    int unusedKind = in.getInt();
    Octets id = Octets.of(string(in));
    byte[] unusedPrincipals = string(in);
    in.get(new byte[2 * Long.BYTES]);
    skip(in, STRINGS_AFTER_TIMES);
    byte[] content = Arrays.copyOf(blob.toByteArray(), in.position());
    if (!isSigned(content, ByteBuffer.wrap(string(in)), authority)) {
      throw new IllegalArgumentException("this key did not issue it: name its CA with --key");
    }
    if (serial == 0) {
      ids.add(id);
    } else {
      serials.add(new BigInteger(Long.toUnsignedString(serial)));
    }
  }

  private static void skip(ByteBuffer in, int strings) {
    for (int i = 0; i < strings; i++) {
      var _ = string(in);
    }
  }

  private static boolean isSigned(byte[] content, ByteBuffer signature, PublicKey key) {
    if (!text(signature).equals(SshEncoding.RSA)) {
      return new SignedDer(Octets.of(content), Octets.of(string(signature))).isBy(key);
    }
    // The default of ssh-keygen before 8.2. It only tells whose certificate this is.
    try {
      Signature sha1 = Signature.getInstance("SHA1withRSA");
      sha1.initVerify(key);
      sha1.update(content);
      return sha1.verify(string(signature));
    } catch (GeneralSecurityException ofAnotherKey) {
      return false;
    }
  }
}
