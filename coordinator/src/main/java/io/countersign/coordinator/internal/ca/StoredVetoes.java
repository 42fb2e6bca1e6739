package io.countersign.coordinator.internal.ca;

import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.node.VetoForwarder.VetoStore;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the vetoes (refusals that end a request) that the coordinator must forward to devices.
 * They are kept beside the CA database, which standby coordinators share. The journal would not do:
 * it takes no event after a request's end, and a starting coordinator reads only the latest ended
 * requests.
 *
 * <p>A value is named by the request's id. Its lines are the request, the veto and the devices.
 */
record StoredVetoes(CaStorage storage, CaThreads threads) implements VetoStore {
  private static final Logger LOG = LoggerFactory.getLogger(StoredVetoes.class);
  private static final String FOLDER = "vetoes";

  @Override
  public CompletableFuture<Boolean> put(VetoForwarder.Forward forward) {
    DeviceProtocol.Veto veto = forward.veto();
    String lines =
        String.join(
            "\n", veto.signedRequest(), veto.dissent(), String.join("\n", forward.devices()));
    return threads
        .write(db -> {
          storage.write(FOLDER, veto.request().hex(), lines.getBytes(StandardCharsets.UTF_8));
          return true;
        })
        .exceptionally(failure -> {
          LOG.error(
              "the veto of request {} cannot be stored: {}", veto.request(), Causes.of(failure));
          return false;
        })
        .toCompletableFuture();
  }

  @Override
  public void remove(Octets request) {
    threads.write(db -> {
      storage.delete(FOLDER, request.hex());
      return true;
    });
  }

  @Override
  public CompletionStage<List<VetoForwarder.Forward>> all() {
    return threads.persistently(
        db -> {
          List<VetoForwarder.Forward> all = new ArrayList<>();
          storage.forEachName(
              FOLDER,
              name ->
                  storage
                      .read(FOLDER, name)
                      .flatMap(value -> veto(name, value))
                      .ifPresent(all::add));
          return all;
        },
        "reading the stored vetoes",
        () -> true);
  }

  private static Optional<VetoForwarder.Forward> veto(String name, byte[] value) {
    List<String> lines = new String(value, StandardCharsets.UTF_8).lines().toList();
    if (lines.size() < 3 || !Hex.spells(name, 32)) {
      LOG.warn("the stored veto of request {} is damaged: end or refuse that request again", name);
      return Optional.empty();
    }
    var veto = new DeviceProtocol.Veto(Octets.ofHex(name), lines.get(0), lines.get(1));
    return Optional.of(new VetoForwarder.Forward(veto, lines.subList(2, lines.size())));
  }
}
