package io.countersign.admin.internal.session;

import io.countersign.client.internal.CoordinatorConnection;
import io.countersign.client.internal.Coordinators;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.internal.CoordinatorAddresses;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import java.time.Clock;

/** The credentials of a requester, from the keys in its directory. */
public record RequesterCredentials(ClientConfig config, NodeKeys keys, Clock clock)
    implements Credentials {
  @Override
  public Ring ring() {
    return keys.ring();
  }

  @Override
  public RecordFolder records() {
    return keys.records();
  }

  @Override
  public ApiClient connect() {
    RecordFiles files = new RecordFiles(records().file(0));
    return new ApiClient(
        new Coordinators(
            new AnnouncedMove(config.folder())
                .addTo(addresses().current()).stream()
                    .map(one ->
                        new CoordinatorConnection(
                            one.name(), one.api().toString(), ring(), keys.tls(), files, clock))
                    .toList()));
  }

  @Override
  public PendingRequests requests() {
    return new PendingRequests(
        config.folder().resolve("requests"), ring(), config.requester(), identity(), clock);
  }

  public IdentitySigner identity() {
    return keys.identity();
  }

  private CoordinatorAddresses addresses() {
    return new CoordinatorAddresses(ring(), config.coordinators());
  }

  RingAccess access() {
    return new RingAccess(
        config.folder(),
        config.requester(),
        addresses().byName(),
        ring(),
        new RecordFiles(records().file(0)),
        keys.tls(),
        identity());
  }

  @Override
  public Jws vouchFor(KeyRecord key) {
    return Jws.sign(
        "ES256",
        KeyRecord.TYPE,
        identity().publicKey().serial(),
        Json.write(key),
        identity()::sign);
  }

  @Override
  public void close() {
    keys.close();
  }
}
