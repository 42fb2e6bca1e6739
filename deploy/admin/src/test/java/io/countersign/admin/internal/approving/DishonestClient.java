package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.approving.DishonestRequester.Attempt;
import io.countersign.client.ClientException;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Submits requests of a {@link DishonestRequester} to a running ring, and prints a name and an id
 * or a refusal for each. It runs in this module's directory, which has the sample files.
 *
 * <p>Arguments: client.conf, a directory for files, a key, another key, and a grant for that one.
 */
public final class DishonestClient {
  private static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  private DishonestClient() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Path folder = Path.of(args[1]);
    String key = args[2];
    try (RingAccess access = RingAccess.open(Path.of(args[0]))) {
      access.refresh();
      Map<String, Attempt> attempts = new HashMap<>();
      new DishonestRequester(folder, access.key(key), 1)
          .attempts()
          .forEach(one -> attempts.put(one.label(), one));
      Map<String, ToBeSigned> requests =
          Map.of(
              "batch",
                  batch(
                      folder, attempts.get("sshsig, RSA: another file's bytes, without namespace")),
              "fingerprint", attempts.get("openpgp, RSA: chosen fingerprint").bytes(),
              "attribute", attempts.get("cms, RSA: added attribute, no subject").bytes(),
              "honest", attempts.get("sshsig, RSA: honest bytes").bytes(),
              "statement", overKey(access.key(key), PGPSignature.DIRECT_KEY));
      for (Map.Entry<String, ToBeSigned> one : requests.entrySet()) {
        ToBeSigned bytes = one.getValue();
        Files.write(
            folder.resolve(one.getKey() + ".bytes"), bytes.content().orElseThrow().toByteArray());
        SignedRequest request = access.request(key, bytes, SigningOptions.DEFAULT);
        System.out.println(
            one.getKey()
                + " "
                + access
                    .submitter()
                    .runUnwatched(request, bytes.content(), Duration.ZERO)
                    .status()
                    .id());
      }
      report("revocation", access, key, PGPSignature.KEY_REVOCATION, SigningOptions.DEFAULT);
      report(
          "granted",
          access,
          args[3],
          PGPSignature.DIRECT_KEY,
          SigningOptions.DEFAULT.withGrant(args[4]));
    }
  }

  /** Asks for a signature over the key itself, and prints the request's state or the refusal. */
  private static void report(
      String label, RingAccess access, String key, int type, SigningOptions options)
      throws IOException, InterruptedException {
    try {
      ToBeSigned bytes = overKey(access.key(key), type);
      System.out.println(label + " " + access.sign(key, bytes, options, Duration.ZERO).status());
    } catch (ClientException refused) {
      System.out.println(label + " " + refused.getMessage());
    }
  }

  /** Returns a batch with 20 honest files in {@code dist}, and then the attempt. */
  private static ToBeSigned batch(Path folder, Attempt last) throws IOException {
    Path dist = Files.createDirectories(folder.resolve("dist"));
    List<Batch.Entry> entries = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      String name = "part-" + i;
      Files.write(dist.resolve(name), TestMandates.content(name).toByteArray());
      entries.add(TestMandates.entry(name));
    }
    entries.add(last.entry());
    return ToBeSigned.of("release", Batch.PURPOSE, RSA, Batch.of(entries).encode().toByteArray());
  }

  /**
   * Returns an OpenPGP signature's input that poses as a file. Its version 3 trailer is the type
   * and a time.
   */
  private static ToBeSigned overKey(SigningKey key, int type) {
    byte[] bytes =
        DishonestRequester.revocations((RSAPublicKey) key.publicKey()).get(0).toByteArray();
    bytes[bytes.length - 1 - Integer.BYTES] = (byte) type;
    return ToBeSigned.of("notes.bin", "document", RSA, bytes);
  }
}
