package io.countersign.deploy.cli.internal.ca;

import io.countersign.acme.internal.AcmeAdministration;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a CA. */
final class CaOptions {
  @Mixin private RingOptions ring = new RingOptions();

  @Option(
      names = "--key",
      paramLabel = "NAME",
      defaultValue = "ca",
      description = "Name of the CA's key (default: ca).")
  private String key = "";

  CertificateAuthority open() throws IOException, InterruptedException {
    return CertificateAuthority.open(ring.existing().clientConfig(), key);
  }

  /** Opens the CA for a command that waits. */
  CertificateAuthority open(Patience patience) throws IOException, InterruptedException {
    return Drafts.get().open(ring.existing().clientConfig(), key, patience);
  }

  /** Warns if the CA database lacks what the devices know, and returns the warnings. */
  List<String> warnIfIncomplete(CertificateAuthority ca) throws InterruptedException {
    List<String> warnings =
        Searches.of(ca).compared().map(known -> known.warnings(key)).orElse(List.of());
    warnings.forEach(text -> Console.say("warning: " + text));
    return warnings;
  }

  /** Returns advice for a root key of a ring of people, if a device's folder yields its share. */
  Optional<String> rootKeyAdvice() throws IOException {
    try (Session session = Session.open(ring.existing())) {
      AccessPolicy policy = session.ring().policy();
      return policy.people().isEmpty()
              || policy.custody().unlock(key).equals(Custody.Storage.REQUEST)
          ? Optional.empty()
          : Optional.of(
              "recommended for a root key, so that its shares open only with their approvers' cards: countersign key settings %s --unlock request"
                  .formatted(key));
    }
  }

  /** Returns the usual lifetime of a CRL, or the key's limit if that is less. */
  Duration crlLifetime() throws IOException {
    try (Session session = Session.open(ring.existing())) {
      return Drafts.crlLifetime(session.ring().policy().limits(key));
    }
  }

  Set<BigInteger> serialsOf(List<String> accounts) throws IOException, InterruptedException {
    return new AcmeAdministration(ring.existing(), Optional.empty(), Optional.empty())
        .serialsOf(accounts, key, Console::say);
  }

  Session session() throws IOException, InterruptedException {
    return Session.current(ring.existing(), Console::say);
  }

  Session session(Patience patience) throws IOException, InterruptedException {
    return Session.current(ring.existing(), Console::say, patience);
  }

  PublicKey publicKey() throws IOException {
    try (Session session = Session.open(ring.existing())) {
      return session.key(key).verificationKey();
    }
  }

  String key() {
    return key;
  }

  boolean json() {
    return ring.json();
  }

  OutputFile output(String name, boolean replace, List<Path> inputs) {
    return OutputFile.of(
            name,
            OutputFile.Existing.forced(replace),
            CommandInputs.of(ring, inputs.toArray(Path[]::new)))
        .apartFromJson(json());
  }
}
