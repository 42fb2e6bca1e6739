package io.countersign.deploy.drill;

import io.countersign.deploy.local.FirstRecordSigner;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Signs configuration records for a {@link ThrowAwayRing}, one for each copy of a device. */
@FunctionalInterface
interface DrillRecordSigner {
  /** Signs a record 0 with these guard policies. */
  Jws with(List<GuardPolicy> guards);

  /**
   * Returns the signer for a ring whose agents are all revoked and whose only key is already dealt.
   */
  static DrillRecordSigner of(
      RingPlan plan,
      Map<String, GeneratedParty> parties,
      Dealing dealing,
      SecretArithmetic engine,
      SecureRandom random,
      Instant now) {
    List<RingRecord.PartyEntry> devices = new ArrayList<>();
    Map<String, String> serials = new LinkedHashMap<>();
    List<RingRecord.AgentEntry> agents = new ArrayList<>();
    for (String device : plan.devices()) {
      GeneratedParty keys = Objects.requireNonNull(parties.get(device));
      devices.add(keys.entry());
      serials.put(device, keys.identity().publicKey().serial());
      for (String agent : plan.agents(device)) {
        agents.add(
            new RingRecord.AgentEntry(
                agent,
                device,
                ThrowAwayRing.AGENTS,
                nobodysCard(random),
                now.getEpochSecond(),
                true,
                List.of(RingRecord.SWA)));
      }
    }
    FirstRecordSigner maker =
        new FirstRecordSigner(plan, devices, serials, dealing, engine, random);
    List<RingRecord.PartyEntry> all = parties.values().stream().map(GeneratedParty::entry).toList();
    List<RingRecord.KeyEntry> keys = List.of(maker.key(RingRecord.SWA, "admin", dealing, false));
    return guards -> maker.ring(all, agents, keys, guards, now);
  }

  /** Returns a placeholder public key with a random modulus. Its agent is revoked anyway. */
  private static String nobodysCard(SecureRandom random) {
    BigInteger modulus =
        new BigInteger(ThrowAwayRing.BITS, random).setBit(ThrowAwayRing.BITS - 1).setBit(0);
    try {
      return HexFormat.of()
          .formatHex(
              KeyFactory.getInstance("RSA")
                  .generatePublic(
                      new RSAPublicKeySpec(modulus, BigInteger.valueOf(Dealer.PUBLIC_EXPONENT)))
                  .getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }
}
