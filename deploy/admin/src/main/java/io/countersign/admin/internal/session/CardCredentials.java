package io.countersign.admin.internal.session;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.agent.ApproverCard;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.Patience;
import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.internal.CardConnection;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.CardRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * The credentials of an administrator who proposes changes with their card, in place of a
 * requester.
 *
 * @param folder keeps their drafts and requests, so that a repeated command continues
 */
record CardCredentials(
    ApproverCard card,
    Ring.Agent person,
    Coordinators coordinators,
    Ring ring,
    Path folder,
    RecordFolder records)
    implements Credentials {
  static CardCredentials open(Proposer proposer, Listener listener, Optional<Patience> patience)
      throws IOException, InterruptedException {
    ApproverCard card = proposer.card().get();
    try {
      Path caches = proposer.home().resolve("connections");
      CardConnection connection =
          new CardConnection(proposer.connection(), caches, card, listener::progress);
      if (patience.isPresent()) {
        patience.get().retry(connection::synchronize);
      } else {
        connection.synchronize();
      }
      Ring ring = connection.ring().snapshot();
      Ring.Agent person =
          CardRequests.proposer(ring, card.name()).orElseThrow(() -> refusal(ring, card.name()));
      Path folder = caches.resolve(ring.genesis().hex()).resolve("proposer-" + person.name());
      RecordFiles files = new RecordFiles(folder.resolve("ring.jws"));
      List<String> texts = connection.records();
      requireSameRing(proposer.folder(), texts.get(0));
      for (int sequence = 0; sequence < texts.size(); sequence++) {
        files.keep(sequence, texts.get(sequence));
      }
      return new CardCredentials(
          card, person, connection.asProposer(), ring, folder, RecordFolder.beside(files.file(0)));
    } catch (IOException | InterruptedException | RuntimeException e) {
      card.close();
      throw e;
    }
  }

  /**
   * Fails if this home holds another ring of the same name, because a change also updates the
   * parties on this machine.
   */
  private static void requireSameRing(RingFolder here, String first) throws IOException {
    if (new RecordFiles(here.record()).text(0).filter(text -> !text.equals(first)).isPresent()) {
      throw new AdminException(
          Reason.LOCAL, here.path() + " holds another ring of this name: give another --home");
    }
  }

  private static AdminException refusal(Ring ring, String name) {
    return new AdminException(
        Reason.REFUSED,
        Feature.CARD_PROPOSALS.in(ring.formatVersion())
            ? name + " does not count for the admin key: ask an administrator to run this"
            : "no card stands in for a requester of ring %s yet: run 'countersign ring upgrade' as a requester, restored from its backup if need be"
                .formatted(ring.name()));
  }

  @Override
  public ApiClient connect() {
    return new ApiClient(new Coordinators(coordinators.connections()));
  }

  @Override
  public PendingRequests requests() {
    return new PendingRequests(
        folder.resolve("requests"), ring, person, card::sign, Clock.systemUTC());
  }

  @Override
  public Jws vouchFor(KeyRecord key) {
    return Jws.sign("RS256", KeyRecord.TYPE, card.serial(), Json.write(key), card::sign);
  }

  @Override
  public void close() {
    card.close();
  }
}
