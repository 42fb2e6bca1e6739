package io.countersign.coordinator.internal.delegation;

import akka.actor.ExtendedActorSystem;
import io.countersign.coordinator.journal.JournalArchive;
import java.io.IOException;
import java.nio.file.Path;

/** Lets the compatibility tests replay the delegations of a journal. */
public final class StoredDelegations {
  private StoredDelegations() {}

  public static DelegationBook replay(Path journal, ExtendedActorSystem system) throws IOException {
    DelegationSerializer serializer = new DelegationSerializer(system);
    DelegationBook[] book = {DelegationBook.EMPTY};
    JournalArchive.read(
        journal,
        "delegations",
        (manifest, octets) ->
            book[0] = book[0].apply((DelegationEvent) serializer.fromBinary(octets, manifest)));
    return book[0];
  }
}
