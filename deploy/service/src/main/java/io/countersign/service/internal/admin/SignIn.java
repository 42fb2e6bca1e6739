package io.countersign.service.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.agent.internal.factor.Passkeys;
import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.agent.internal.factor.Sessions;
import io.countersign.agent.internal.factor.Throttle;
import io.countersign.agent.internal.factor.Totp;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.admin.Enrolments.Enrolment;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.policy.Caller;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The second factors and sessions of operators. It needs no key of the domain. A factor is enrolled
 * only with a one-time invitation, so a password alone never gives a session. Thread-safe.
 */
final class SignIn {
  private static final Duration INVITATION = Duration.ofDays(1);
  private static final Duration SECOND_STEP = Duration.ofMinutes(10);
  private static final Duration SESSION = Duration.ofHours(1);
  private static final Duration IDLE = Duration.ofMinutes(15);
  private static final Pattern NAME =
      Pattern.compile("(local|ldap|radius|cert|ring):[a-z0-9][a-z0-9._@-]{0,63}");

  /** A right password. With an invitation, it also has the encrypted TOTP secret on offer. */
  private record Ticket(Caller caller, String challenge, Optional<Octets> offered) {}

  private final Enrolments enrolments;
  private final Throttle throttle;
  private final URI origin;
  private final Optional<Passkeys> passkeys;
  private final AgreementKey agreement;
  private final Audit audit;
  private final Clock clock;
  private final Sessions<Ticket> tickets = new Sessions<>();
  private final Sessions<Caller> sessions = new Sessions<>();

  SignIn(Path folder, URI origin, AgreementKey agreement, Audit audit, Clock clock) {
    this.enrolments = new Enrolments(folder);
    this.throttle = new Throttle(folder.resolve("operators.throttle"));
    this.origin = origin;
    this.passkeys = Passkeys.at(origin.toString());
    this.agreement = agreement;
    this.audit = audit;
    this.clock = clock;
  }

  /** Replaces an operator's factor and sessions with an invitation. */
  synchronized Calls.Invitation invite(String name, String by) throws IOException {
    if (!NAME.matcher(name).matches()) {
      throw ServiceException.badRequest(
          "give the operator's logon name in lower case, as local:NAME, ldap:NAME, radius:NAME, cert:NAME or ring:NAME");
    }
    String invitation = RandomTokens.fresh();
    Instant expires = Instant.ofEpochSecond(clock.instant().plus(INVITATION).getEpochSecond());
    audit.write(LogEntry.of("operator-invited", Map.of("operator", name, "by", by)));
    enrolments.put(Enrolment.invited(name, invitation, expires));
    tickets.endOthers(name, "");
    sessions.endOthers(name, "");
    return new Calls.Invitation(name, origin + "/#/invitation/" + invitation, expires.toString());
  }

  /**
   * Asks a caller whose password or certificate was right for a factor, or offers one if they are
   * invited.
   */
  synchronized Calls.Question ask(Caller caller, String invitation) throws IOException {
    boolean invited = !invitation.isEmpty();
    Enrolment enrolment =
        enrolments
            .find(caller.name())
            .filter(
                found -> invited ? found.admits(invitation, clock.instant()) : found.hasFactor())
            .orElseThrow(() -> notEnrolled(caller.name(), invited));
    byte[] secret = RandomTokens.bytes(Totp.SECRET_BYTES);
    try (DerivedKey key = key("totp")) {
      Optional<Octets> offered =
          invited ? Optional.of(KeyWrap.seal(key, utf8(caller.name()), secret)) : Optional.empty();
      Calls.Question question =
          new Calls.Question(
              RandomTokens.fresh(),
              RandomTokens.fresh(),
              passkeys.map(Passkeys::rpId).orElse(""),
              enrolment.passkeys().stream().map(Passkeys.Credential::id).toList(),
              invited ? Totp.base32(secret) : "",
              invited ? Totp.uri(secret, "Countersign " + origin.getHost(), caller.name()) : "",
              RandomTokens.fresh());
      Ticket ticket = new Ticket(caller, question.challenge(), offered);
      tickets.put(
          question.ticket(), caller.name(), ticket, SECOND_STEP, SECOND_STEP, clock.instant());
      return question;
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }

  private static ServiceException notEnrolled(String name, boolean invited) {
    return new ServiceException(
        403,
        "not-enrolled",
        "%s: ask an administrator for a link from 'countersign service invite %s'"
            .formatted(
                invited
                    ? "the invitation is used, expired or for somebody else"
                    : "you have no second factor at this server",
                name));
  }

  /** Returns the caller who got a ticket. */
  synchronized Caller holder(String ticket) {
    return ticket(ticket).caller();
  }

  private Ticket ticket(String ticket) {
    return tickets.use(ticket, clock.instant()).orElseThrow(SignIn::ended);
  }

  /** Checks or enrols the factor, and starts a session. */
  synchronized Calls.SignedIn answer(Calls.Answer answer) throws IOException {
    Ticket ticket = ticket(answer.ticket());
    String name = ticket.caller().name();
    byte[] subject;
    try (DerivedKey key = key("throttle")) {
      subject = key.hmac(name.getBytes(UTF_8));
    }
    long wait = throttle.admit(subject, clock.instant());
    if (wait > 0) {
      throw new ServiceException(
          429, "throttled", "too many wrong second factors: try again in " + wait + " seconds");
    }
    Enrolment after =
        verify(ticket, answer, enrolments.find(name).orElseThrow(SignIn::ended))
            .orElseThrow(() ->
                new ServiceException(
                    403,
                    "wrong-factor",
                    "the second factor is wrong or used: try the next code, or your passkey"));
    if (ticket.offered().isPresent()) {
      audit.write(
          LogEntry.of("operator-enrolled", Map.of("operator", name, "kind", answer.kind())));
    }
    enrolments.put(after);
    throttle.succeeded(subject);
    // An invitation works once, even if it has opened several tickets.
    tickets.endOthers(name, "");
    String token = RandomTokens.fresh();
    Caller caller = new Caller(name, ticket.caller().groups(), 2);
    sessions.put(token, name, caller, SESSION, IDLE, clock.instant());
    return new Calls.SignedIn(token);
  }

  private Optional<Enrolment> verify(Ticket ticket, Calls.Answer answer, Enrolment before) {
    String response = answer.response();
    return switch (answer.kind()) {
      case "totp" -> verifyCode(before, ticket.offered().orElse(before.totp()), response);
      case "passkey" ->
          passkeys
              .flatMap(site ->
                  ticket.offered().isPresent()
                      ? site.register(response, ticket.challenge())
                      : site.verify(response, ticket.challenge(), before.passkeys()))
              .map(passkey -> Enrolment.of(before.name(), passkey));
      default -> Optional.empty();
    };
  }

  private Optional<Enrolment> verifyCode(Enrolment before, Octets encrypted, String code) {
    try (DerivedKey key = key("totp")) {
      return KeyWrap.open(key, utf8(before.name()), encrypted)
          .flatMap(secret -> {
            OptionalLong step = Totp.verify(secret, code, clock.instant(), before.step());
            Arrays.fill(secret, (byte) 0);
            return step.stream()
                .mapToObj(used -> Enrolment.of(before.name(), encrypted, used))
                .findFirst();
          });
    }
  }

  synchronized Caller session(String token) {
    return sessions.use(token, clock.instant()).orElseThrow(SignIn::ended);
  }

  synchronized void end(String token) {
    sessions.end(token);
  }

  private static ServiceException ended() {
    return new ServiceException(401, "signed-out", "the session has ended: sign in again");
  }

  private DerivedKey key(String purpose) {
    byte[] own = agreement.spki();
    return agreement.secretWith(own, own, ("countersign/operators/" + purpose).getBytes(UTF_8));
  }

  private static Octets utf8(String text) {
    return Octets.of(text.getBytes(UTF_8));
  }
}
