package io.countersign.client.internal.tool;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.formats.ApkSigning;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.internal.policy.RequestAdvice;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SignatureException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Makes each of a tool's signatures a request to the ring, and tells the operator about it. */
public final class RingSigner implements ToolSigner, AutoCloseable {
  private final RingAccess access;
  private final ToolSettings settings;
  private final List<ToolKey> keys;
  private final Consumer<String> operator;

  private RingSigner(
      RingAccess access, ToolSettings settings, List<ToolKey> keys, Consumer<String> operator) {
    this.access = access;
    this.settings = settings;
    this.keys = keys;
    this.operator = operator;
  }

  /**
   * Reads the ring's keys and their certificates.
   *
   * @param operator gets a line when a request is pending or signed, from any thread
   * @throws IllegalArgumentException if the settings do not fit the ring's keys
   */
  public static RingSigner open(ToolSettings settings, Consumer<String> operator)
      throws IOException, InterruptedException {
    return open(settings, Set.of(KeyType.values()), operator);
  }

  /** Offers only keys of these types. */
  public static RingSigner open(
      ToolSettings settings, Set<KeyType> types, Consumer<String> operator)
      throws IOException, InterruptedException {
    if (!Files.exists(settings.clientConf())) {
      throw new IOException(
          settings.clientConf() + " does not exist: name a requester's client.conf, or its ring");
    }
    CertificateChains chains =
        settings.certificates().isPresent()
            ? CertificateChains.read(settings.certificates().get())
            : CertificateChains.NONE;
    RingAccess access = RingAccess.open(settings.clientConf());
    boolean opened = false;
    try {
      access.refresh();
      List<ToolKey> keys =
          offered(
              access.ring().keys().stream().filter(key -> types.contains(KeyType.of(key))).toList(),
              settings,
              chains);
      opened = true;
      return new RingSigner(access, settings, keys, operator);
    } finally {
      if (!opened) {
        access.close();
      }
    }
  }

  private static List<ToolKey> offered(
      Collection<Ring.KeySet> all, ToolSettings settings, CertificateChains chains) {
    List<Ring.KeySet> usable =
        all.stream()
            .filter(key -> !key.deleted() && !key.name().equals(RingRecord.SWA))
            .filter(key -> !key.record().unwraps())
            .toList();
    List<String> names = usable.stream().map(Ring.KeySet::name).toList();
    for (String wanted : settings.keys()) {
      if (!names.contains(wanted)) {
        throw new IllegalArgumentException(
            "the ring has no key '%s' that tools may use: choose from %s"
                .formatted(Printable.of(wanted), String.join(", ", names)));
      }
    }
    Instant now = Instant.now();
    List<ToolKey> keys =
        usable.stream()
            .filter(key -> settings.keys().isEmpty() || settings.keys().contains(key.name()))
            .map(key ->
                new ToolKey(
                    key.name(), key.verificationKey(), chains.of(key.verificationKey(), now)))
            .toList();
    if (settings.certificates().isPresent()
        && keys.stream().allMatch(key -> key.chain().isEmpty())) {
      throw new IllegalArgumentException(
          "%s has no certificate for %s: name a chain that includes the key's own certificate"
              .formatted(
                  settings.certificates().get(),
                  String.join(" or ", keys.stream().map(ToolKey::name).toList())));
    }
    return keys;
  }

  @Override
  public List<ToolKey> keys() {
    return keys;
  }

  @Override
  public Octets sign(ToolKey key, Message message) throws SignatureException {
    try {
      message.content().flatMap(ApkSigning::describe).ifPresent(operator);
      uncomparable(access.ring(), key.name(), message).ifPresent(operator);
      RequestReport report =
          new RequestReport(key.name(), message.algorithm(), message.digest(), operator);
      try {
        return report.signature(request(key, message, report::pending), settings.timeout());
      } catch (InterruptedException e) {
        report.abandoned();
        throw e;
      }
    } catch (ClientException | IOException | IllegalArgumentException e) {
      throw new SignatureException(RequestReport.safe(Causes.of(e)), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SignatureException("the tool was interrupted while waiting for the signature", e);
    }
  }

  /** Warns if approvers must compare what a tool signs, which few tools write to a file. */
  private static Optional<String> uncomparable(Ring ring, String key, Message message) {
    boolean enclosed = message.content().isPresent();
    return FileLimits.of(ring.policy().limits(key))
        .filter(limits ->
            Comparison.isDemanded(limits, KeyType.of(ring.key(key).orElseThrow()), enclosed))
        .map(limits ->
            "key %s counts only approvers who compare their own copy of the signed bytes. If they can have none, add a key with --unattended, or run 'countersign key limits %1$s --compare %s'"
                .formatted(key, enclosed ? "digests" : "optional"));
  }

  private ToBeSigned toBeSigned(ToolKey key, Message message) {
    Ring.KeySet current = access.keySet(key.name());
    if (!current.verificationKey().equals(key.publicKey())) {
      throw new IllegalArgumentException("key " + key.name() + " has been replaced: start again");
    }
    if (message.content().isEmpty() && !current.record().purposes().contains(Purposes.DOCUMENT)) {
      throw new IllegalArgumentException(
          "key %s signs only content that its devices can read, and the tool gave a digest or over 1 MiB: use a key of purpose document"
              .formatted(key.name()));
    }
    return new ToBeSigned(
        settings.name(),
        RequestAdvice.purposeFor(current.record(), message.content()),
        message.algorithm(),
        message.size(),
        message.digest(),
        message.content());
  }

  /** An unfinished request is stored, so that signing the same bytes again resumes it. */
  private SigningResult request(ToolKey key, Message message, Consumer<RequestStatus> seen)
      throws IOException, InterruptedException {
    SigningOptions options =
        settings.grant().map(SigningOptions.DEFAULT::withGrant).orElse(SigningOptions.DEFAULT);
    return access.refreshAndSign(
        key.name(),
        () -> toBeSigned(key, message),
        options.withNote(settings.note()),
        settings.timeout(),
        answer -> seen.accept(answer.status()));
  }

  /** Erases the requester's identity key from memory. */
  @Override
  public void close() {
    access.close();
  }
}
