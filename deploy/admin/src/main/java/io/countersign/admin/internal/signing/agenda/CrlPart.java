package io.countersign.admin.internal.signing.agenda;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.ca.CrlFile;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Prepares and writes the CRL of an {@link Agenda}, which is the one that {@code ca crl} would
 * sign.
 */
final class CrlPart implements AgendaPart {
  private final Agenda agenda;
  private final Agenda.Crl crl;
  private final Listener listener;
  private final CertificateAuthority authority;

  CrlPart(Agenda agenda, Agenda.Crl crl, SigningSession session) {
    this.agenda = agenda;
    this.crl = crl;
    this.listener = session.listener();
    RingAccess access = session.access();
    this.authority =
        Drafts.get()
            .authority(
                session.ring(),
                crl.key(),
                path -> access.coordinators().get(path, Duration.ZERO),
                new ChainMemory(access.directory()),
                Clock.systemUTC());
  }

  @Override
  public String key() {
    return crl.key();
  }

  @Override
  public List<Prepared> prepare(Instant time) throws InterruptedException {
    try {
      return List.of(
          new Prepared(Drafts.get().draft(operation(), listener::progress).orElseThrow()));
    } catch (IllegalArgumentException e) {
      throw agenda.mistake(crl.line(), Causes.of(e));
    }
  }

  @Override
  public List<Path> write(List<Prepared> items, List<Octets> values, Path folder)
      throws IOException, InterruptedException {
    RevocationList signed =
        Drafts.get()
            .finish(
                operation(), items.getFirst().toBeSigned(), values.getFirst(), listener::progress);
    Path path = folder.resolve(key() + ".crl");
    CrlFile target = CrlFile.of(authority, AgendaSigning.output(path), /* der= */ false);
    target.file().write(Octets.of(target.encode(signed)));
    listener.progress(CrlFile.describe(signed));
    return List.of(path);
  }

  private CaOperation<RevocationList> operation() {
    return authority.crl(CrlOptions.DEFAULT.withLifetime(crl.lifetime()));
  }
}
