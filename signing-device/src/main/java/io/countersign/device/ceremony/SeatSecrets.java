package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.SeedCommitment;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.thresholdrsa.Enc;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * A device's ephemeral secrets for one ceremony: its seed, from which each lead gets a different
 * value, and the key-agreement key that protects its shares in transit. They are kept in a file of
 * mode 0600 from before the first message until the shares are stored. Once that file is destroyed,
 * the shares in the transcript cannot be decrypted with it.
 *
 * <p>Secrets: both, on the heap until {@link #close}.
 */
public final class SeatSecrets implements AutoCloseable {
  private final byte[] octets;

  private SeatSecrets(byte[] octets) {
    this.octets = octets;
  }

  /** Generates new secrets. The caller writes them to their file. */
  public static SeatSecrets fresh(SecureRandom random) {
    byte[] seed = new byte[SeedCommitment.SEED_OCTETS];
    random.nextBytes(seed);
    try (P256KeyPair pair = P256Keys.generate()) {
      byte[] pem = pair.pkcs8Pem();
      byte[] octets = Arrays.copyOf(seed, seed.length + pem.length);
      System.arraycopy(pem, 0, octets, seed.length, pem.length);
      Arrays.fill(pem, (byte) 0);
      return new SeatSecrets(octets);
    } finally {
      Arrays.fill(seed, (byte) 0);
    }
  }

  /**
   * Reads the secrets from their file.
   *
   * @throws IOException if it is unreadable or truncated
   */
  public static SeatSecrets read(Path file) throws IOException {
    byte[] octets = SecretFile.read(file);
    if (octets.length <= SeedCommitment.SEED_OCTETS) {
      throw new IOException(file + " is truncated: abort this ceremony and begin another");
    }
    return new SeatSecrets(octets);
  }

  /** Returns a copy of the file contents, which the caller wipes. */
  public byte[] octets() {
    return octets.clone();
  }

  /** Returns the commitments to the seeds for all leads of the plan, in hex. */
  public String commitment(Plan plan, String name) {
    StringBuilder commitments = new StringBuilder();
    for (String lead : plan.leads()) {
      byte[] seed = seed(lead);
      try {
        commitments.append(SeedCommitment.of(plan.id(), name, seed));
      } finally {
        Arrays.fill(seed, (byte) 0);
      }
    }
    return commitments.toString();
  }

  /**
   * Derives one lead's seed as SHA-256 of its name and the master seed, so that no lead learns
   * another's. The caller wipes it.
   */
  byte[] seed(String lead) {
    byte[] whole = Arrays.copyOf(octets, SeedCommitment.SEED_OCTETS);
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(new Enc().text("countersign/seed-for").text(lead).toOctets().toByteArray());
      return digest.digest(whole);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    } finally {
      Arrays.fill(whole, (byte) 0);
    }
  }

  /** Returns the key-agreement key, which the caller closes. */
  public AgreementKey key() {
    byte[] pem = Arrays.copyOfRange(octets, SeedCommitment.SEED_OCTETS, octets.length);
    try {
      return AgreementKey.fromPem(pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  @Override
  public void close() {
    Arrays.fill(octets, (byte) 0);
  }

  @Override
  public String toString() {
    return "SeatSecrets[redacted]";
  }
}
