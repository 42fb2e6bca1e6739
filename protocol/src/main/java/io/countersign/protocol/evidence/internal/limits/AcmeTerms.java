package io.countersign.protocol.evidence.internal.limits;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/** What the record lets an ACME key certify, and whose validation counts. */
public record AcmeTerms(Ring ring, Ring.KeySet key, AccessPolicy.Limits limits) {
  /** How long an order, and so a validation, can be used. */
  public static final Duration ORDER_LIFE = AcmeLimits.ORDER_LIFE;

  /** Returns the terms in the present record, unless the key is no ACME key. */
  public static Optional<AcmeTerms> of(Ring current, String key) {
    Ring ring = current.snapshot();
    AccessPolicy.Limits limits = ring.policy().limits(key);
    return ring.key(key)
        .filter(set -> !set.deleted() && Bound.ACME.in(limits).isPresent())
        .map(set -> new AcmeTerms(ring, set, limits));
  }

  public Duration lifetime() {
    return Duration.ofSeconds(Bound.MAX_LIFETIME.in(limits).orElseThrow());
  }

  public Duration crlLifetime() {
    return Duration.ofSeconds(Bound.MAX_CRL_VALIDITY.in(limits).orElseThrow());
  }

  public boolean signsOcsp() {
    return key.record().purposes().contains("ocsp");
  }

  /** Returns true if certificates are for TLS clients too. */
  public boolean forClients() {
    return Bound.ACME.in(limits).orElseThrow() > 1;
  }

  public SignatureAlgorithm algorithm() {
    return KeyType.of(key.record()).defaultAlgorithm();
  }

  /** Returns that algorithm as certificates and CRLs name it. */
  public AlgorithmIdentifier algorithmId() {
    return KeyType.of(key).certificateAlgorithm();
  }

  public CaUrls urls() {
    return CaUrls.of(limits).orElseThrow();
  }

  /** Returns the nodes that host the key's machine approvers. */
  public Set<String> validators() {
    return devices()
        .flatMap(this::machines)
        .map(Ring.Agent::node)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the names of the machines that approve the key's certificates. */
  public List<String> machineNames() {
    return devices().flatMap(this::machines).map(Ring.Agent::name).distinct().sorted().toList();
  }

  /** Returns the devices at which the machines of these nodes make a quorum. */
  public List<String> devicesServedBy(Collection<String> nodes) {
    return devices()
        .filter(device ->
            machines(device).filter(agent -> nodes.contains(agent.node())).count()
                >= ring.quorum(key, device))
        .toList();
  }

  /** Returns true if the approvals of these nodes are enough for a signature. */
  public boolean suffice(Collection<String> nodes) {
    return devicesServedBy(nodes).size() >= key.record().threshold();
  }

  private Stream<String> devices() {
    return key.record().devices().stream()
        .map(KeyRecord.Device::name)
        .filter(device -> !ring.revokes(device));
  }

  private Stream<Ring.Agent> machines(String device) {
    return ring.agentsOf(device, key.name()).stream()
        .filter(agent ->
            !agent.node().isEmpty()
                && !ring.revokes(agent)
                && ring.policy().kind(agent.name()) == AgentKind.MACHINE)
        .filter(agent ->
            ring.policy()
                .machine(agent.name())
                .map(machine -> machine.rules().stream().anyMatch(this::coversCertificates))
                .orElse(true));
  }

  private boolean coversCertificates(MachineRule rule) {
    return rule.allowsKey(key.name())
        && (rule.purposes().isEmpty() || rule.purposes().contains("x509"));
  }
}
