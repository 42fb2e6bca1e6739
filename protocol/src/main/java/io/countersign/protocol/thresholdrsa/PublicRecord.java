package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Point;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The public data of one sharing of one key: modulus, threshold, rows and verification values. The
 * constructor checks only sizes; {@link #check} verifies that the numbers are consistent. Neither
 * shows that the data is authentic, which depends on where it came from.
 */
public final class PublicRecord {
  private final Family family;
  private final BigInteger modulus;
  private final int publicExponent;
  private final Threshold threshold;
  private final int epoch;
  private final BigInteger sigma;
  private final BigInteger delta;
  private final int shareBits;
  private final int dBits;
  private final BigInteger v;
  private final List<List<BigInteger>> verificationValues;
  private final PerfectHashFamily phf;
  private final List<BigInteger> pub;
  private final Optional<DealChain> dealChain;

  /** Cached on first use, because every message of an attempt contains it. */
  private volatile @Nullable KeyId keyId;

  /**
   * Copies the lists and checks all sizes.
   *
   * @param family the sharing scheme
   * @param modulus N
   * @param publicExponent e
   * @param threshold t of n
   * @param epoch 0 for a newly dealt key
   * @param sigma the shared exponent D satisfies {@code e D = sigma mod m}; 1 at epoch 0
   * @param delta for a polynomial, the factorial of the most devices that it can serve; else 1
   * @param shareBits upper bound on a share's length
   * @param dBits upper bound on the length of D
   * @param v the verification base
   * @param verificationValues {@code v_{j,c} = |v^(a_{j,c})|}: one list of t values per row; for a
   *     polynomial a single list with one value per device
   * @param phf the rows
   * @param pub the public remainder of each row; 0 at epoch 0
   * @param dealChain the dealer's proofs, for {@code mult} only
   * @throws CheckFailed {@code record} if a list's size does not match the threshold and rows, or a
   *     number is out of range
   */
  public PublicRecord(
      Family family,
      BigInteger modulus,
      int publicExponent,
      Threshold threshold,
      int epoch,
      BigInteger sigma,
      BigInteger delta,
      int shareBits,
      int dBits,
      BigInteger v,
      List<List<BigInteger>> verificationValues,
      PerfectHashFamily phf,
      List<BigInteger> pub,
      Optional<DealChain> dealChain) {
    this.family = family;
    this.modulus = modulus;
    this.publicExponent = publicExponent;
    this.threshold = threshold;
    this.epoch = epoch;
    this.sigma = sigma;
    this.delta = delta;
    this.shareBits = shareBits;
    this.dBits = dBits;
    this.v = v;
    this.verificationValues = verificationValues.stream().map(List::copyOf).toList();
    this.phf = phf;
    this.pub = List.copyOf(pub);
    this.dealChain = dealChain;
    if (family == Family.FROST) {
      FrostRecords.checkSizes(this);
    } else {
      RecordCheck.sizes(
          modulus, publicExponent, threshold, v, this.verificationValues, phf, this.pub, dealChain);
    }
  }

  /** Returns the sharing scheme. */
  public Family family() {
    return family;
  }

  /**
   * The modulus N. For {@link Family#FROST} it is the encoded public key, which identifies the key
   * in the same way.
   */
  public BigInteger modulus() {
    return modulus;
  }

  /** The public exponent e. */
  public int publicExponent() {
    return publicExponent;
  }

  public Threshold threshold() {
    return threshold;
  }

  /** Returns the epoch, which is 0 for a newly dealt key. */
  public int epoch() {
    return epoch;
  }

  /**
   * Returns sigma, where the shared exponent D satisfies {@code e D = sigma mod m}; 1 at epoch 0.
   */
  public BigInteger sigma() {
    return sigma;
  }

  /** Delta: for a polynomial, the factorial of the most devices that it can serve; else 1. */
  public BigInteger delta() {
    return delta;
  }

  /** Returns the upper bound on a share's length in bits. */
  public int shareBits() {
    return shareBits;
  }

  /** Returns the upper bound on the shared exponent's length in bits. */
  public int dBits() {
    return dBits;
  }

  /** Returns the verification base, which is derived from N and e. */
  public BigInteger v() {
    return v;
  }

  /**
   * Returns {@code v^a} for every share a: one list of t values per row, or a single list of n for
   * a polynomial.
   */
  public List<List<BigInteger>> verificationValues() {
    return verificationValues;
  }

  /** Returns the rows, which assign the parts of the key to devices. */
  public PerfectHashFamily phf() {
    return phf;
  }

  /** The public remainder of each row; 0 at epoch 0. */
  public List<BigInteger> pub() {
    return pub;
  }

  /** Returns the dealer's proofs, which only {@code mult} has. */
  public Optional<DealChain> dealChain() {
    return dealChain;
  }

  /** Returns the key id: SHA-256 over all of this data except the dealer's proofs. */
  public KeyId keyId() {
    KeyId known = keyId;
    if (known == null) {
      known = computeKeyId();
      keyId = known;
    }
    return known;
  }

  private KeyId computeKeyId() {
    int k = modulusOctets();
    Enc values = new Enc();
    for (List<BigInteger> row : verificationValues) {
      Enc colours = new Enc();
      row.forEach(value -> colours.element(value, k));
      if (family.isPolynomial()) {
        values = colours; // VK = Enc(v_1, ..., v_n).
      } else {
        values.nested(colours);
      }
    }
    Enc rows = new Enc();
    for (int row = 0; row < phf.rows().size(); row++) {
      rows.octets(phf.colours(row));
    }
    Enc remainders = new Enc();
    pub.forEach(remainders::signed);
    return new KeyId(
        new Enc()
            .text("trsa1/key")
            .text(family.label())
            .element(modulus, k)
            .number(publicExponent)
            .number(threshold.n())
            .number(threshold.t())
            .number(epoch)
            .signed(sigma)
            .signed(delta)
            .number(shareBits)
            .number(dBits)
            .element(v, k)
            .nested(values)
            .nested(rows)
            .nested(remainders)
            .sha256());
  }

  /** Returns a copy with the dealer's proofs, which must refer to this key id. */
  public PublicRecord withDealChain(DealChain chain) {
    return new PublicRecord(
        family,
        modulus,
        publicExponent,
        threshold,
        epoch,
        sigma,
        delta,
        shareBits,
        dBits,
        v,
        verificationValues,
        phf,
        pub,
        Optional.of(chain));
  }

  /** Returns k, the length in bytes of N, of a group element and of a signature. */
  public int modulusOctets() {
    return (modulusBits() + 7) / 8;
  }

  /** Returns the length of N in bits. */
  public int modulusBits() {
    return switch (family) {
      case MULT, ADD, PLAIN, POLY, POLYZ -> modulus.bitLength();
      case FROST -> Point.BYTES * Byte.SIZE;
    };
  }

  /**
   * The verification value of a device's share in a row.
   *
   * @param row from 0; any for a polynomial
   * @param device from 1
   */
  public BigInteger verificationValue(int row, int device) {
    return verificationValues.get(phf.index(row)).get(phf.part(row, device));
  }

  /**
   * Verifies that the numbers are consistent and that the shares combine to d. Every party does
   * this before it accepts a key. See also {@link #checkSizes}.
   *
   * @throws CheckFailed {@code record} or {@code deal:chain}
   */
  public void check(ModularPower power) {
    if (family == Family.FROST) {
      FrostRecords.check(this);
    } else {
      RecordCheck.numbers(this, group(power));
    }
  }

  /**
   * Requires N of exactly 2048, 3072 or 4096 bits and e = 65537. It is separate from {@link #check}
   * so that tests can use tiny keys.
   *
   * @throws CheckFailed {@code record}
   */
  public void checkSizes() {
    if (family != Family.FROST) {
      RecordCheck.policy(this);
    }
  }

  /**
   * Checks a header's key, epoch, mode, signers and row against this key.
   *
   * @throws CheckFailed {@code header:key}, {@code header:epoch}, {@code header:mode}, {@code
   *     header:signers} or {@code header:row}
   */
  public void checkHeader(SessionHeader header) {
    new HeaderCheck(this).check(header);
  }

  /** Encodes a header's document hash and salt for this modulus. */
  public EncodedMessage encode(SessionHeader header) {
    return header.alg().encode(header.dochash(), header.salt(), modulus);
  }

  /**
   * Returns the base that devices raise to their shares: {@code u = |x^2|} in the key's group, or
   * {@code u^Delta} for a polynomial.
   */
  public BigInteger base(EncodedMessage em) {
    return base(em, group(ModularPower.JAVA));
  }

  /**
   * Like {@link #base(EncodedMessage)}, using the given group's exponentiation for {@code u^Delta}.
   */
  BigInteger base(EncodedMessage em, ValueGroup group) {
    BigInteger u = group.square(em.x());
    return family.isPolynomial() ? group.pow(u, delta) : u;
  }

  /** Returns the group in which this key's devices compute. */
  ValueGroup group(ModularPower power) {
    return ValueGroup.of(family, modulus, power);
  }

  /**
   * Encodes a group element at the length of the modulus.
   *
   * @throws IllegalArgumentException if it does not fit
   */
  public Octets encodeElement(BigInteger element) {
    return Octets.of(BigEndian.encode(element, modulusOctets()));
  }

  /**
   * Decodes a number of exactly {@link #modulusOctets()} bytes. Group membership is checked later,
   * where the number is used.
   *
   * @param check the check code to report, such as {@code hop:length}
   * @throws CheckFailed with that code, if the length is wrong
   */
  public BigInteger decodeElement(String check, Octets octets) {
    if (octets.length() != modulusOctets()) {
      throw new CheckFailed(
          check, "need %d bytes, got %d".formatted(modulusOctets(), octets.length()));
    }
    return BigEndian.decode(octets.toByteArray());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PublicRecord that
        && keyId().equals(that.keyId())
        && dealChain.equals(that.dealChain);
  }

  @Override
  public int hashCode() {
    return keyId().hashCode();
  }

  @Override
  public String toString() {
    return "PublicRecord[" + family.label() + ", " + threshold + ", " + keyId() + "]";
  }
}
