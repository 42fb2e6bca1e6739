package io.countersign.admin.internal.session;

import io.countersign.client.internal.PendingRequests;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;

/**
 * The identity of a {@link Session}: a requester's keys or an administrator's card, and their
 * records.
 */
public sealed interface Credentials extends AutoCloseable
    permits RequesterCredentials, CardCredentials {
  Ring ring();

  RecordFolder records();

  ApiClient connect();

  PendingRequests requests();

  /** Signs the metadata of a key that a change adds. */
  Jws vouchFor(KeyRecord key);

  @Override
  void close();
}
