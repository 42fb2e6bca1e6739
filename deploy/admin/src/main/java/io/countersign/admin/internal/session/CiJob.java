package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.JobTokens;
import io.countersign.client.internal.Patience;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.evidence.internal.oidc.JobCall;
import io.countersign.protocol.evidence.internal.oidc.JobCredential;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A CI job's temporary key, with the credential of its latest token. */
final class CiJob implements JobTokens {
  /** A token must outlast the making and sending of a request. */
  private static final long MARGIN_SECONDS = 30;

  private final JobLinks links;
  private final Tokens tokens;
  private final IdentitySigner key;
  private volatile Proved proved;

  /** Gets the token of a job that has this temporary key. */
  interface Tokens {
    String of(IdentityPublicKey key) throws IOException, InterruptedException;
  }

  private record Keys(List<String> moduli) {}

  private record Proved(IdToken token, JobCredential credential) {}

  /** Gets the first token. The caller closes the key. */
  CiJob(JobLinks links, Tokens tokens, IdentitySigner key)
      throws IOException, InterruptedException {
    this.tokens = tokens;
    this.key = key;
    this.links = links;
    this.proved = prove(links.byFile(), IdToken.parse(tokens.of(key.publicKey()).strip()), key);
  }

  private Proved prove(List<CoordinatorConnection> lines, IdToken token, IdentitySigner key)
      throws InterruptedException {
    token.claims().requireValidAt(Instant.now().getEpochSecond());
    return new Proved(token, IdToken.credential(token, moduli(lines), key.publicKey()));
  }

  Patience patience() {
    return links.patience();
  }

  IdToken token() {
    return proved.token();
  }

  IdentitySigner key() {
    return key;
  }

  @Override
  public JobCredential credential() {
    return proved.credential();
  }

  @Override
  public void renew() throws IOException, InterruptedException {
    if (token().claims().expires() > Instant.now().getEpochSecond() + MARGIN_SECONDS) {
      return;
    }
    try {
      proved = prove(links.current(), IdToken.parse(tokens.of(key.publicKey()).strip()), key);
    } catch (EvidenceException e) {
      throw new ClientException(
          "token-expired",
          0,
          "a further request needs a valid token ("
              + e.getMessage()
              + "). Repeat the command in a later job, which keeps the approvals so far");
    }
  }

  /** Returns the coordinators of the connection file, for reading the records. */
  Coordinators recordSources() {
    return new Coordinators(links.byFile().stream().map(link -> signing(link, "")).toList())
        .waitBy(patience());
  }

  CoordinatorConnection connect(Ring ring, String coordinator, String address, String requester) {
    return signing(links.byRing(ring, coordinator, address), requester);
  }

  private CoordinatorConnection signing(CoordinatorConnection link, String requester) {
    String coordinator = link.coordinator();
    return link.signing(request -> {
      URI uri = request.uri();
      String target = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
      return new JobCall(
              JobCall.VERSION,
              coordinator,
              requester,
              request.method(),
              target,
              Instant.now().getEpochSecond())
          .sign(credential(), key::sign);
    });
  }

  private List<String> moduli(List<CoordinatorConnection> lines) throws InterruptedException {
    Coordinators anonymous = new Coordinators(lines).waitBy(patience());
    try {
      return Json.readIgnoringUnknown(
              "api", anonymous.get("/v1/oidc-keys", Duration.ZERO), Keys.class)
          .moduli();
    } catch (ClientException e) {
      if (e.code().equals("not-a-requester")) {
        throw new AdminException(
            Reason.REFUSED,
            "this ring has no OIDC requester: add one with 'countersign member add-requester'");
      }
      throw e;
    }
  }
}
