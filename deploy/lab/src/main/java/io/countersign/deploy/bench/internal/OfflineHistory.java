package io.countersign.deploy.bench.internal;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RecordDraft;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SessionId;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Additional records for a stopped temporary ring, each of which extends a card by a second. They
 * are signed in this process and put into every party's directory, which is much faster than asking
 * the ring.
 *
 * <p>Secrets: enough shares of the admin key to sign. Use it only for a ring that will be
 * discarded.
 */
final class OfflineHistory implements AutoCloseable {
  /** The first record version that does not repeat the whole configuration. */
  private static final int CHANGES_ONLY = 2;

  private final SecretArithmetic engine = Engines.best();
  private final SecureRandom random = new SecureRandom();
  private final List<KeyShare> shares = new ArrayList<>();
  private final Ring ring;
  private final PublicRecord sharing;

  private OfflineHistory(Ring ring) {
    this.ring = ring;
    this.sharing = ring.swa().sharing(SigningMode.PARALLEL).orElseThrow();
  }

  /** Adds records until the ring has that many, record 0 included. */
  static void extend(RingFolder folder, int records) throws IOException {
    List<RecordFolder> ofNodes = new ArrayList<>();
    for (String node : folder.nodeNames()) {
      RecordFolder store =
          RecordFolder.beside(NodeConfigReader.read(folder.node(node).config()).recordFile());
      PrivateFiles.folder(store.path());
      ofNodes.add(store);
    }
    try (NodeKeys client =
            NodeKeys.open(
                NodeConfigReader.readClient(folder.clientConfig()).sources(), Clock.systemUTC());
        OfflineHistory history = new OfflineHistory(client.ring())) {
      history.loadShares(folder);
      while (client.ring().sequence() + 1 < records) {
        Ring.Next next = history.next();
        client.records().keep(next);
        client.ring().take(next);
        for (RecordFolder store : ofNodes) {
          Files.copy(client.records().file(next.sequence()), store.file(next.sequence()));
        }
      }
    }
  }

  private void loadShares(RingFolder folder) throws IOException {
    Ring.KeySet key = ring.swa();
    for (int index = 1; index <= key.record().threshold(); index++) {
      String name = key.device(index).name();
      String serial = ring.party(name).orElseThrow().serial();
      var device = (NodeConfig.DevicePart) NodeConfigReader.read(folder.node(name).config()).part();
      try (Passphrase passphrase = device.passphrase().open();
          VaultKey vault =
              ShareVault.vaultKey(device.shares(), key.name(), sharing, passphrase, engine)) {
        shares.add(ShareVault.load(device.shares(), key.name(), serial, sharing, index, vault));
      }
    }
  }

  private Ring.Next next() {
    RingRecord.AgentEntry card = ring.record().agents().get(0);
    Configuration extended =
        RingChange.of(ring)
            .extend(card.name(), Instant.ofEpochSecond(card.notAfter() + 1))
            .configuration(Instant.now());
    Jws.Unsigned unsigned =
        RecordDraft.of(ring, extended, CHANGES_ONLY, Wire.MAX_CONTENT).unsigned();
    return ring.next(unsigned.with(sign(Octets.of(unsigned.octets()).sha256())).text());
  }

  private byte[] sign(Octets hash) {
    List<Integer> signers = shares.stream().map(KeyShare::device).toList();
    SessionHeader header =
        new SessionHeader(
            sharing.keyId(),
            sharing.epoch(),
            new SessionId(hash),
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            hash,
            Octets.EMPTY,
            SigningMode.PARALLEL,
            sharing.phf().rowsSeparating(signers).get(0),
            signers);
    EncodedMessage message = sharing.encode(header);
    List<PartialSignature> partials =
        shares.parallelStream()
            .map(
                share -> new PartialSigner(sharing, share, engine, random).partial(header, message))
            .toList();
    CombineResult result = new Combiner(sharing).combine(header, message, partials);
    return ((CombineResult.Combined) result).signature().octets().toByteArray();
  }

  @Override
  public void close() {
    shares.forEach(KeyShare::close);
  }
}
