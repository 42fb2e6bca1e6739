package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.testing.ExternalFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs NIST's signature verification vectors against our encoders, the check of a combined
 * signature and our verifier. The moduli have 1024 to 4096 bits, and e is 3, 17 or 65537.
 */
class NistVectorsTest {
  private static final String PKCS1 = "SigVer15_186-3.rsp";
  private static final String PSS = "SigVerPSS_186-3.rsp";
  private static final Set<String> OUR_HASHES = Set.of("SHA256", "SHA384", "SHA512");

  private record Case(int line, SignatureAlgorithm algorithm, Map<String, String> fields) {
    BigInteger number(String name) {
      return new BigInteger(fields.get(name), 16);
    }

    byte[] bytes(String name) {
      return HexFormat.of().parseHex(fields.get(name));
    }

    boolean valid() {
      return fields.get("Result").equals("P");
    }

    Octets dochash() {
      return Octets.of(Digests.of(algorithm.hashAlgorithm()).digest(bytes("Msg")));
    }

    /** NIST's salts have ten bytes, which only the encoder below {@code encode} takes. */
    EncodedMessage encoded() {
      BigInteger n = number("n");
      if (!algorithm.isPss()) {
        return algorithm.encode(dochash(), Octets.EMPTY, n);
      }
      byte[] salt = bytes("SaltVal");
      byte[] em = Emsa.pss(algorithm, dochash().toByteArray(), salt, n.bitLength() - 1);
      return new EncodedMessage(algorithm, dochash(), Octets.of(salt), n, Octets.of(em));
    }

    boolean verifies(Octets signature) {
      return SignatureVerifier.verify(number("n"), number("e"), algorithm, dochash(), signature);
    }

    @Override
    public String toString() {
      return "line " + line + ": " + fields.get("Result");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PKCS1, PSS})
  void encodesWhatTheValidSignaturesOpenTo(String file) throws IOException {
    for (Case c : valid(file)) {
      assertThat(c.encoded().x())
          .as("%s", c)
          .isEqualTo(c.number("S").modPow(c.number("e"), c.number("n")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PKCS1, PSS})
  void releasesExactlyTheValidSignatures(String file) throws IOException {
    for (Case c : cases(file)) {
      ValueGroup group = new SignedQuadraticResidues(c.number("n"), ModularPower.JAVA);
      assertThat(
              Signature.ifVerifies(c.encoded(), c.number("e"), c.number("S"), group)
                  .map(Signature::octets)
                  .orElse(Octets.EMPTY))
          .as("%s", c)
          .isEqualTo(c.valid() ? Octets.of(c.bytes("S")) : Octets.EMPTY);
    }
  }

  @Test
  void verifiesExactlyTheValidPkcs1Signatures() throws IOException {
    for (Case c : cases(PKCS1)) {
      assertThat(c.verifies(Octets.of(c.bytes("S")))).as("%s", c).isEqualTo(c.valid());
    }
  }

  @Test
  void verifiesNoPssSignatureWithASaltOfTenBytes() throws IOException {
    for (Case c : cases(PSS)) {
      assertThat(c.verifies(Octets.of(c.bytes("S")))).as("%s", c).isFalse();
    }
  }

  @Test
  void verifiesPssWithOurSaltUnderTheLargerKeys() throws IOException {
    Map<String, Case> bySizeAndHash = new HashMap<>();
    for (Case c : valid(PSS)) {
      int bits = c.number("n").bitLength();
      if (bits > 2048) {
        bySizeAndHash.putIfAbsent(bits + " " + c.algorithm(), c);
      }
    }

    assertThat(bySizeAndHash).hasSize(6);
    for (Case c : bySizeAndHash.values()) {
      BigInteger n = c.number("n");
      Octets salt = c.dochash();
      BigInteger s = c.algorithm().encode(c.dochash(), salt, n).x().modPow(c.number("d"), n);
      Octets signature = Octets.of(BigEndian.encode(s, n.bitLength() / 8));
      assertThat(Jdk.verifies(n, c.number("e"), c.algorithm(), c.bytes("Msg"), signature)).isTrue();
      assertThat(c.verifies(signature)).as("%s", c).isTrue();
    }
  }

  private static List<Case> valid(String file) throws IOException {
    List<Case> valid = cases(file).stream().filter(Case::valid).toList();
    assertThat(valid).hasSize(45);
    return valid;
  }

  /** A field keeps its value until the file sets it again. A case ends with its result. */
  private static List<Case> cases(String file) throws IOException {
    String scheme = file.equals(PSS) ? "RSASSA-PSS-" : "RSASSA-PKCS1-v1_5-";
    List<String> lines = Files.readAllLines(ExternalFiles.path("nist-cavp/" + file));
    List<Case> cases = new ArrayList<>();
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i < lines.size(); i++) {
      String[] field = lines.get(i).split(" = ", 2);
      if (field.length == 2) {
        fields.put(field[0], field[1].strip());
        if (field[0].equals("Result") && OUR_HASHES.contains(fields.get("SHAAlg"))) {
          SignatureAlgorithm algorithm =
              SignatureAlgorithm.fromLabel(scheme + fields.get("SHAAlg"));
          cases.add(new Case(i + 1, algorithm, Map.copyOf(fields)));
        }
      }
    }
    assertThat(cases).hasSize(270);
    return cases;
  }
}
