package io.countersign.agent.internal.console;

import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.protocol.evidence.Enrolment;
import java.util.List;
import java.util.Optional;

/** Enrols invited people (W2), and changes their keys and second factors (W5). */
final class Registration {
  private final KeyStoreService.Parts parts;
  private final Accounts accounts;
  private final SecondFactors factors;
  private final SignIn signIn;

  Registration(
      KeyStoreService.Parts parts, Accounts accounts, SecondFactors factors, SignIn signIn) {
    this.parts = parts;
    this.accounts = accounts;
    this.factors = factors;
    this.signIn = signIn;
  }

  Optional<ConsoleFolder.Invitation> findInvitation(String secret) {
    return parts.folder().invitation(secret).filter(one -> !hasExpired(one));
  }

  boolean hasExpired(ConsoleFolder.Invitation invitation) {
    return parts.clock().instant().getEpochSecond() > invitation.until();
  }

  Calls.Invited invited(String secret) {
    ConsoleFolder.Invitation found =
        findInvitation(secret)
            .orElseThrow(() ->
                new Refusal(
                    Refusal.Code.INVITATION,
                    "This invitation was already used, has expired or is incomplete. Ask for a new link."));
    return new Calls.Invited(
        found.name(), found.device(), found.device().isEmpty(), found.until(), parts.node());
  }

  Calls.ByName enrol(Calls.Enrol call, String source) {
    Calls.Invited invited = invited(call.invitation());
    String name = invited.name();
    if (accounts.find(name).isPresent()) {
      throw new Refusal(
          Refusal.Code.CONFLICT,
          "%s already has an account. Sign in, or ask the node's operator to erase it."
              .formatted(name));
    }
    // Decoding now keeps a malformed wrapping from surfacing only at the operator's consent.
    Account.Key key =
        key(
            name,
            call.enrolment(),
            RandomTokens.encode(RandomTokens.decode(call.wrapped())),
            2 * Account.MAX_BUNDLE_CHARS);
    Account.Factors first =
        factors
            .add(call.invitation(), name, Account.Factors.NONE, call.factor())
            .seenAt(RandomTokens.encode(factors.subject(name, source)));
    parts.folder().eraseInvitations(one -> one.name().equals(name));
    String detail =
        "%s, %s, from %s"
            .formatted(
                invited.viewer() ? "viewer" : "for " + invited.device(),
                call.factor().kind(),
                source);
    accounts.save(
        new Account(Account.VERSION, name, invited.device(), 0, false, key, List.of(), first),
        ConsoleHistory.Kind.ENROLLED,
        detail);
    return new Calls.ByName(name);
  }

  Account changePassPhrase(Calls.NewPassPhrase call) {
    Account account = withoutWaitingKey(signIn.signer("change-pass-phrase", call));
    Account.Key key = account.key().with(bounded(call.bundle(), Account.MAX_BUNDLE_CHARS));
    Account saved = change(account.with(key, List.of()), "pass phrase");
    signIn.endOthers(saved, call.session());
    return saved;
  }

  Account changeKeyPair(Calls.NewKeyPair call) {
    Account account = withoutWaitingKey(signIn.signer("change-key-pair", call));
    Account.Key next =
        key(account.name(), call.enrolment(), call.bundle(), Account.MAX_BUNDLE_CHARS);
    if (next.serial().equals(account.key().serial())) {
      throw new Refusal(Refusal.Code.CALL, "That is the current key pair. Make a new one.");
    }
    return account.isViewer()
        ? accounts.replaceKey(account, next)
        : change(
            account.with(account.key(), List.of(next)),
            "key pair " + next.serial() + " waits for a record");
  }

  Account dropKeyPair(Calls.Proof call) {
    Account account = signIn.signer("drop-key-pair", call);
    return account.next().isEmpty()
        ? account
        : change(account.with(account.key(), List.of()), "waiting key pair dropped");
  }

  Account addFactor(Calls.NewFactor call) {
    Account account = signIn.signer("add-factor", call);
    Account.Factors kept = call.replace() ? Account.Factors.NONE : account.factors();
    Account.Factors all = factors.add(call.session(), account.name(), kept, call.factor());
    Account saved =
        change(
            account.with(all),
            call.factor().kind() + (call.replace() ? " replaces all factors" : " added"));
    if (call.replace()) {
      signIn.endOthers(saved, call.session());
    }
    return saved;
  }

  private Account change(Account changed, String detail) {
    return accounts.save(changed, ConsoleHistory.Kind.CHANGED, detail);
  }

  private static Account withoutWaitingKey(Account account) {
    if (!account.next().isEmpty()) {
      throw new Refusal(
          Refusal.Code.CONFLICT,
          "Your new key pair is waiting for the ring's record. Wait for it, or drop that key pair first.");
    }
    return account;
  }

  private Account.Key key(String name, String signed, String bundle, int maxChars) {
    Enrolment enrolment = Enrolment.verified(signed);
    if (!enrolment.name().equals(name) || !enrolment.servedBy().equals(parts.node())) {
      throw new Refusal(
          Refusal.Code.CALL,
          "The enrolment must name %s, served by %s.".formatted(name, parts.node()));
    }
    if (parts.ring().hasListed(enrolment.publicKey())) {
      throw new Refusal(
          Refusal.Code.RECORD, "A record has already listed this key. Make a new key pair.");
    }
    return new Account.Key(signed, enrolment.userKey(), bounded(bundle, maxChars));
  }

  private static String bounded(String bundle, int maxChars) {
    if (bundle.isEmpty() || bundle.length() > maxChars) {
      throw new Refusal(
          Refusal.Code.CALL, "The wrapped keys must have 1 to %d characters.".formatted(maxChars));
    }
    return bundle;
  }
}
