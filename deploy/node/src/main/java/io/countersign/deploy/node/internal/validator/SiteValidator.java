package io.countersign.deploy.node.internal.validator;

import io.countersign.agent.internal.Validator;
import io.countersign.agent.internal.Validator.Finding;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.policy.NameLimits;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Validates in two steps, because clients remove a challenge's answer before they finalize. It
 * signs a statement for each challenge that passes, and later clears a certificate only on its own
 * statements. So it stores nothing in between.
 */
public final class SiteValidator implements Validator {
  private static final String STATEMENT = "countersign-acme-validation+jws";
  private static final int MAX_CLEARED = 1024;

  /** The network as this site sees it. Methods throw {@link AcmeException}. */
  public interface Site {
    /** Returns true if the site has settings for validating, even wrong ones. */
    boolean isSetUp();

    void requireReady(NameLimits names);

    /** Requires that the name answers the challenge. */
    void require(NameLimits names, ValidatorQuestion.Challenge challenge);
  }

  /**
   * @param terms a clearance ends when the key's limits change
   */
  private record Cleared(AccessPolicy.Limits terms, Octets sha256) {}

  /** Slow hosts must leave threads for finalizing. */
  private final Semaphore looking = new Semaphore(48);

  private final String node;
  private final IdentitySigner identity;
  private final Site site;
  private final InstantSource clock;
  private final Map<Cleared, Instant> cleared = new LinkedHashMap<>();

  public SiteValidator(String node, IdentitySigner identity, Site site, InstantSource clock) {
    this.node = node;
    this.identity = identity;
    this.site = site;
    this.clock = clock;
  }

  @Override
  public boolean isSetUp() {
    return site.isSetUp();
  }

  @Override
  public Finding answer(AcmeTerms terms, Octets question) {
    try {
      if (question.length() == 0) {
        site.requireReady(NameLimits.of(terms.limits()));
        return Finding.FINE;
      }
      ValidatorQuestion asked = Json.read("acme", question.toByteArray(), ValidatorQuestion.class);
      asked.order().require(terms, clock.instant());
      return asked instanceof ValidatorQuestion.Challenge challenge
          ? look(terms, challenge)
          : clear(terms, (ValidatorQuestion.Clearance) asked);
    } catch (AcmeException e) {
      return Finding.failed(e.type(), e.detail());
    } catch (EvidenceException e) {
      return Finding.failed("malformed", Causes.of(e));
    }
  }

  private Finding look(AcmeTerms terms, ValidatorQuestion.Challenge challenge) {
    AcmeOrder order = challenge.order();
    String name = challenge.name();
    if (!order.names().contains(name) || !AcmeOrder.challenges(name).contains(challenge.type())) {
      throw AcmeException.malformed("the order lacks this name, or the name this challenge");
    }
    Function<String, Map<String, Object>> logged =
        error ->
            Map.of(
                "key",
                terms.key().name(),
                "order",
                order.id(),
                "name",
                name,
                "type",
                challenge.type(),
                "account",
                order.account(),
                "error",
                error);
    if (!looking.tryAcquire()) {
      throw AcmeException.unavailable("it is busy: try again");
    }
    try {
      site.require(NameLimits.of(terms.limits()), challenge);
    } catch (AcmeException e) {
      return new Finding(Octets.EMPTY, e.type(), e.detail(), logged.apply(e.type()));
    } finally {
      looking.release();
    }
    return new Finding(statement(order, name), "", "", logged.apply(""));
  }

  private Finding clear(AcmeTerms terms, ValidatorQuestion.Clearance asked) {
    AcmeOrder order = asked.order();
    for (int i = 0; i < order.names().size(); i++) {
      String name = order.names().get(i);
      Octets given =
          i < asked.statements().size()
              ? asked.statements().get(i).getOrDefault(node, Octets.EMPTY)
              : Octets.EMPTY;
      // Signatures are deterministic, and signing costs less than verifying.
      if (!MessageDigest.isEqual(given.toByteArray(), statement(order, name).toByteArray())) {
        throw AcmeException.unauthorized("it has not validated " + name + " for this order");
      }
    }
    remember(new Cleared(terms.limits(), asked.toBeSigned(terms).sha256()), order.expires());
    return Finding.FINE;
  }

  /** The token is a full hash of the order and the name. */
  private Octets statement(AcmeOrder order, String name) {
    return Octets.of(
        identity.sign(
            Jws.unsigned(
                    "ES256",
                    STATEMENT,
                    identity.publicKey().serial(),
                    Json.write(Map.of("name", name, "token", order.token(name))))
                .octets()));
  }

  private synchronized void remember(Cleared certificate, Instant until) {
    cleared.remove(certificate);
    cleared.put(certificate, until);
    if (cleared.size() > MAX_CLEARED) {
      cleared.remove(cleared.keySet().iterator().next());
    }
  }

  @Override
  public synchronized boolean hasCleared(AccessPolicy.Limits terms, Octets certificate) {
    return cleared
        .getOrDefault(new Cleared(terms, certificate.sha256()), Instant.MIN)
        .isAfter(clock.instant());
  }
}
