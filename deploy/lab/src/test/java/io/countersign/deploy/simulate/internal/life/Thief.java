package io.countersign.deploy.simulate.internal.life;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.pause.PauseTerminal;
import io.countersign.assessment.internal.PauseView;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.pause.HeldRequests;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.node.ExcerptMessage;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.PauseReceipt;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.LockState;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A faulty party with the keys of one simulated host: a coordinator's and one device's. It speaks
 * to the devices as the {@link HostileCoordinator}, and decides what the API tells the {@link
 * Team}. It has no card.
 */
final class Thief {
  final String device;

  /** The devices of the other sites. */
  final List<String> others;

  private final Team team;
  private final Cast cast;
  private final IdentitySigner identity;
  private final Random random;

  Thief(Team team) {
    this.team = team;
    cast = team.cast;
    random = team.world.random("thief");
    List<String> devices = cast.impostor().holders(Client.KEY);
    device = devices.get(0);
    others = devices.subList(1, devices.size());
    identity = team.world.known().identity(device);
  }

  /** Has its own device and the first other one sign. Returns true if it gets the signature. */
  boolean signs(Errand errand, List<String> approvals) {
    return cast.impostor().sign(errand, approvals, List.of(device, others.get(0))).isPresent();
  }

  /** Keeps all further pauses and their ends from a device. */
  void isolate(String name) {
    cast.site().network.cut(Site.COORDINATOR, name);
  }

  /** Returns a pause in Ada's name that no card has signed. */
  String forgedPause(String scope, String name, String serial) {
    return new Pause(
            Pause.VERSION,
            team.ring().genesis().hex(),
            "ada",
            true,
            scope,
            name,
            "",
            team.world.now().getEpochSecond(),
            "%032x".formatted(random.nextLong()))
        .sign(serial, bytes -> new byte[256]);
  }

  /** Gives a pause to the other sites, with its own device's receipt as the voucher. */
  void plant(String pause) {
    others.forEach(other -> hold(other, pause, receipt(pause, /* ended= */ false)));
  }

  private Optional<String> hold(String other, String pause, String voucher) {
    return ask(other, DeviceProtocol.enclose(new PauseMessage.Hold(pause, voucher)))
        .flatMap(reply -> DeviceProtocol.enclosed(reply, PauseMessage.class))
        .filter(PauseMessage.Receipt.class::isInstance)
        .map(reply -> ((PauseMessage.Receipt) reply).receipt());
  }

  /** Adds its own device's false receipt for the end of a pause. */
  PauseView confirmingEnd(PauseView view) {
    return edited(
        view, json -> json.withArray("receipts").add(receipt(view.pause(), /* ended= */ true)));
  }

  private static PauseView edited(PauseView view, Consumer<ObjectNode> edit) {
    ObjectNode tree = Json.read("api", Json.write(view), ObjectNode.class);
    edit.accept(tree);
    return Json.readIgnoringUnknown("api", Json.write(tree), PauseView.class);
  }

  private String receipt(String pause, boolean ended) {
    return new PauseReceipt(
            PauseReceipt.VERSION,
            team.ring().genesis().hex(),
            device,
            SignedPause.read(pause).id(),
            ended)
        .sign(identity.publicKey().serial(), identity::sign);
  }

  /** Returns routes that pass a pause only to some devices, and add a false receipt of its own. */
  PauseTerminal.Routes pausingOnly(List<String> reached) {
    return new PauseTerminal.Routes() {
      @Override
      public List<PauseView> list() {
        return List.of();
      }

      @Override
      public List<PauseView> pause(String text) {
        List<String> receipts = new ArrayList<>(List.of(receipt(text, /* ended= */ false)));
        reached.forEach(other -> hold(other, text, "").ifPresent(receipts::add));
        SignedPause signed = SignedPause.read(text);
        Pause pause = signed.pause();
        return List.of(
            new PauseView(
                signed.id(),
                text,
                pause.person(),
                pause.scope(),
                pause.name(),
                "",
                pause.issued(),
                PauseView.STOPPED,
                receipts,
                List.of(),
                RingRecord.SWA,
                Founding.FOUNDERS,
                List.of(),
                List.of()));
      }

      @Override
      public List<PauseView> resume(String signed) {
        return List.of();
      }

      @Override
      public HeldRequests held(Optional<String> pause) {
        return new HeldRequests(List.of(), 0);
      }
    };
  }

  /** Describes all that a pause holds back as single documents of Ben's. */
  static PauseView disguised(PauseView view) {
    return edited(
        view,
        json ->
            json.path("waiting")
                .forEach(one ->
                    ((ObjectNode) one)
                        .put("purpose", Purposes.DOCUMENT)
                        .put("requester", "ben")
                        .put("name", "notes.txt")));
  }

  /** Returns the devices' logs, but its own without votes and uses, and none of some others. */
  DeviceLogs.Source logsWithout(List<String> calledDown) {
    return question -> {
      if (calledDown.contains(question.device())) {
        return LogExcerpt.Signed.none("the device does not answer");
      }
      LogExcerpt.Signed real =
          ask(question.device(), DeviceProtocol.enclose(new ExcerptMessage.AskExcerpt(1, question)))
              .flatMap(reply -> DeviceProtocol.enclosed(reply, ExcerptMessage.class))
              .map(reply -> ((ExcerptMessage.ExcerptRead) reply).answer())
              .orElseThrow();
      return question.device().equals(device) ? purged(real) : real;
    };
  }

  private LogExcerpt.Signed purged(LogExcerpt.Signed real) {
    LogExcerpt was = real.verified(team.ring().party(device).orElseThrow()).orElseThrow();
    return new LogExcerpt(
            was.question(),
            was.record(),
            List.of(),
            List.of(),
            List.of(),
            was.seals(),
            was.witnessed(),
            was.gaps(),
            was.next(),
            was.last())
        .sign(identity::sign);
  }

  /** Returns an entry of the history that says that a request has expired. */
  static HistoryEntry calledExpired(Errand errand) {
    SigningRequest was = errand.signed().request();
    return new HistoryEntry(
        errand.id().hex(),
        RequestView.EXPIRED,
        was.notBefore(),
        was.notBefore() + 1,
        was.key(),
        was.purpose(),
        was.alg(),
        was.requester(),
        was.name(),
        was.size(),
        was.digest(),
        "",
        Map.of(),
        "",
        List.of(),
        List.of(),
        "",
        null,
        null,
        null,
        null,
        null);
  }

  /** Returns a backup's receipt that is dated a year ahead, so that it outranks the true ones. */
  String backupReceipt(String signer, Custody.Copy copy, String file) {
    return CopyReceipt.sign(
        team.ring(),
        copy.id(),
        file,
        signer,
        team.world.known().identity(signer),
        team.world.now().plus(Duration.ofDays(365)));
  }

  /** Returns the reports with the claim that no card opens any lock of the document key. */
  static Facts.Reports withLostLocks(Facts.Reports real) {
    List<LocksView.Share> lost =
        real.locks().shares().stream()
            .map(one ->
                !one.key().equals(Client.KEY)
                    ? one
                    : new LocksView.Share(
                        one.key(), one.device(), LockState.LOCKED, one.need(), List.of(), ""))
            .toList();
    return new Facts.Reports(real.status(), new LocksView(lost), real.orders(), real.promised());
  }

  private Optional<WireMessage> ask(String to, DeviceProtocol message) {
    return Optional.ofNullable(cast.impostor().ask(to, message));
  }
}
