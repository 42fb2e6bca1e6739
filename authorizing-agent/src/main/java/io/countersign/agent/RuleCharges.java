package io.countersign.agent;

import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.KeySignatures;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.policy.BareHash;
import io.countersign.protocol.internal.policy.BatchRule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * Matches documents to a machine's rules, and returns how many fall under each rule. A document
 * falls under the first rule that allows it. Each method throws {@link EvidenceException} {@code
 * approval:rule} if no rule does, and says why each fails.
 *
 * @param rules empty for a person, or a machine without rules; then nothing is counted or refused
 */
record RuleCharges(Ring ring, String agent, List<MachineRule> rules) {
  private static final String CHECK = "approval:rule";

  Map<MachineRule, Integer> of(SigningRequest request, Optional<Octets> content) {
    return rules.isEmpty() ? Map.of() : Map.of(first(request, content, "this"), 1);
  }

  /** A grant's documents are not known yet, so all count under every rule that could cover one. */
  Map<MachineRule, Integer> of(Mandate mandate) {
    Map<MachineRule, Integer> charges = new LinkedHashMap<>();
    if (rules.isEmpty()) {
      return charges;
    }
    if (mandate.terms() instanceof Batch batch) {
      for (int slot = 0; slot < batch.slots(); slot++) {
        SigningRequest entry = mandate.entries().get(slot);
        charges.merge(
            first(entry, batch.entries().get(slot).enclosed(), "the entry " + entry.name()),
            1,
            Integer::sum);
      }
    }
    if (mandate.terms() instanceof Grant grant) {
      for (String purpose : grant.purposes()) {
        granting(mandate.parent().request(), purpose)
            .forEach(rule -> charges.put(rule, grant.count()));
      }
    }
    return charges;
  }

  private List<MachineRule> granting(SigningRequest request, String purpose) {
    List<MachineRule> found =
        rules.stream().filter(rule -> rule.allows(request) && rule.grants(purpose)).toList();
    if (found.isEmpty()) {
      throw new EvidenceException(
          CHECK, agent + " may not approve this: no rule allows a grant for purpose " + purpose);
    }
    return found;
  }

  /** Excludes what is made from no file, even if a file among the builds has its bytes. */
  private Optional<String> rebuilderMismatch(SigningRequest request, Optional<Octets> content) {
    if (rules.stream().noneMatch(one -> one.rebuilt() && one.allowsKey(request.key()))) {
      return Optional.empty();
    }
    if (BatchRule.isKeySignature(request, content)) {
      return Optional.of("a signature over an OpenPGP key, which no build can confirm");
    }
    if (RequestKind.of(request).signsFiles() && mayBeHash(request)) {
      return Optional.of(
          "a raw file with the length of a hash, which could stand for other content: sign it in a format, such as --as sshsig");
    }
    return OwnRequests.isCsr(request) && RequestKind.of(request).signsFiles()
        ? Optional.of("a CSR, which no build can confirm")
        : Optional.empty();
  }

  private boolean mayBeHash(SigningRequest request) {
    FileSubject subject = request.subject();
    return BareHash.mayBe(
        request,
        subject == null ? FormatGroup.RAW.label() : subject.format(),
        subject == null ? Map.of() : subject.parameters(),
        ring.policy().limits(request.key()));
  }

  private Optional<String> keySignatureMismatch(MachineRule rule, SigningRequest request) {
    List<String> naming =
        rule.names().stream().filter(pattern -> pattern.startsWith(KeySignatures.NAME)).toList();
    boolean named =
        !naming.isEmpty()
            && new MachineRule(List.of(), List.of(), List.of(), naming, 0)
                .allowsName(request.name());
    return named || rules.containsAll(TrialRules.EVERYTHING)
        ? Optional.empty()
        : Optional.of(
            "a signature over an OpenPGP key, unless its names list '" + KeySignatures.NAME + "*'");
  }

  private MachineRule first(SigningRequest request, Optional<Octets> content, String what) {
    StringJoiner reasons = new StringJoiner("; ", agent + " may not approve " + what + ": ", "");
    for (int i = 0; i < rules.size(); i++) {
      String mismatch =
          rules.get(i).mismatch(request).or(() -> rebuilderMismatch(request, content)).orElse(null);
      if (mismatch == null && KeySignatures.isOne(ring, request, content)) {
        mismatch = keySignatureMismatch(rules.get(i), request).orElse(null);
      }
      if (mismatch == null) {
        return rules.get(i);
      }
      reasons.add("rule " + (i + 1) + " excludes " + mismatch);
    }
    throw new EvidenceException(CHECK, reasons.toString());
  }
}
