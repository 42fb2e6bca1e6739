package io.countersign.admin.internal.session;

import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stores the new API address when a requester proposes to move the ring's only coordinator, so that
 * later commands try that address too. If people approve after the command has ended, the new
 * configuration can be fetched only there. The address is a hint: the coordinator must still prove
 * its key.
 *
 * @param folder the requester's directory
 */
public record AnnouncedMove(Path folder) {
  private Path file(String coordinator) {
    return folder.resolve(coordinator + ".moving");
  }

  public void keep(String coordinator, Endpoint api) throws IOException {
    PrivateFiles.replace(file(coordinator), api + "\n");
  }

  public void forget(String coordinator) throws IOException {
    Files.deleteIfExists(file(coordinator));
  }

  /** Returns the coordinators, and after them their announced addresses. */
  List<ClientConfig.Coordinator> addTo(List<ClientConfig.Coordinator> known) {
    return Stream.concat(known.stream(), known.stream().flatMap(one -> read(one.name())))
        .distinct()
        .toList();
  }

  private Stream<ClientConfig.Coordinator> read(String coordinator) {
    try {
      return Stream.of(
          new ClientConfig.Coordinator(
              coordinator, Endpoint.parse(Files.readString(file(coordinator)).strip())));
    } catch (IOException | IllegalArgumentException none) {
      return Stream.empty();
    }
  }
}
