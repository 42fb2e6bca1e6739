package io.countersign.admin.internal.signing.ca;

import static io.countersign.protocol.internal.ssh.SshEncoding.ascii;
import static io.countersign.protocol.internal.ssh.SshEncoding.strings;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.ssh.SshKeys;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bouncycastle.util.Arrays;

/**
 * The issuance of one OpenSSH certificate.
 *
 * @param key the subject's encoded public key
 * @param options as for the option -O of ssh-keygen
 * @param listener hears what the requester should know before anybody is asked
 * @param issued receives the certificate once it is written
 */
public record SshIssuance(
    SigningKey authority,
    Octets key,
    boolean host,
    String id,
    List<String> principals,
    Duration lifetime,
    List<String> options,
    OutputFile output,
    Listener listener,
    Consumer<SshCertificate> issued)
    implements JobSigning.Job {
  private static final Duration BACKDATING = Duration.ofMinutes(1);
  private static final int NONCE_BYTES = 32;

  @Override
  public Map<String, String> subject() {
    return Map.of(
        "the subject's key",
        key.sha256().hex(),
        "--profile",
        kind(),
        "--subject",
        id,
        "--principal",
        principals.toString(),
        "--days",
        lifetime.toString(),
        "--option",
        options.toString());
  }

  @Override
  public Prepared prepare(Instant time) {
    SshKeys.require(key);
    SshOptions terms = new SshOptions(host, options);
    List<String> names =
        principals.stream().map(typed -> SshPrincipals.of(typed, host)).distinct().toList();
    if (lifetime.compareTo(BACKDATING.multipliedBy(2)) < 0) {
      throw new IllegalArgumentException("the lifetime must be at least 2 minutes");
    }
    SecureRandom random = new SecureRandom();
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    Instant start = time.minus(BACKDATING);
    SshCertificate certificate =
        new SshCertificate(
            Octets.of(nonce),
            key,
            random.nextLong(1, Long.MAX_VALUE),
            host,
            id.isEmpty() ? String.join(",", names) : id,
            names,
            start.getEpochSecond(),
            start.plus(lifetime).getEpochSecond(),
            terms.critical(),
            terms.extensions(),
            Octets.of(SshEncoding.key(authority.publicKey())));
    byte[] content = certificate.encode();
    var _ = SshCertificate.parse(content); // As the devices will.
    remark(certificate);
    return new Prepared(
        ToBeSigned.of(
            "SSH " + kind() + " certificate for " + names.get(0),
            ContentKind.SSH.purpose(),
            authority.type().inPlaceOf(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512),
            content));
  }

  private void remark(SshCertificate certificate) {
    for (String typed : principals) {
      String name = SshPrincipals.of(typed, host);
      if (!name.equals(typed)) {
        listener.progress(
            "the certificate names %s as %s: ssh compares hosts in lower case, and addresses in their shortest form"
                .formatted(typed, name));
      }
      if (name.contains("*") || name.contains("?")) {
        listener.progress(
            "warning: OpenSSH may take the wildcard in %s literally: name each %s"
                .formatted(name, kind()));
      }
    }
    if (certificate.options().containsKey(SshOptions.VERIFY_REQUIRED)
        && !SshKeys.isSecurityKey(key)) {
      listener.progress("warning: sshd ignores verify-required, because this is no security key");
    }
  }

  @Override
  public void attach(Prepared prepared, Reply signed) throws InterruptedException {
    String algorithm =
        switch (authority.type()) {
          case RSA -> "rsa-sha2-512";
          case ED25519 -> SshEncoding.ED25519;
        };
    byte[] signature = strings(strings(ascii(algorithm), signed.signature().toByteArray()));
    output.write(
        Octets.of(
            ascii(SshEncoding.line(Arrays.concatenate(prepared.content(), signature)) + "\n")));
    issued.accept(SshCertificate.parse(prepared.content()));
  }

  private String kind() {
    return host ? "host" : "user";
  }
}
