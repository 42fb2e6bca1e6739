package io.countersign.deploy.simulate.internal.reshare;

import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.site.ActionChecker;
import io.countersign.deploy.simulate.internal.site.ShareFolder;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.reshare.internal.DestructionReceipt;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks a resharing by the records that nodes keep, the messages that they send, and the files in
 * the devices' share directories.
 *
 * <ul>
 *   <li>The public keys never change, and no two records of one number are signed (I3).
 *   <li>At least t devices, and all that the newest record names as holders, have its shares on
 *       disk (I9). A holder is excused if a restore took the share from it.
 *   <li>Only a valid automatic record is exempt from approvals; {@link ActionChecker} enforces it.
 *   <li>A receipt follows the destruction, and nothing obsolete is left in the end (I1).
 * </ul>
 */
public final class ReshareChecker {
  private static final Pattern NUMBERED = Pattern.compile("-(\\d+)-of-");

  private final Trace trace;
  private final ActionChecker acts;
  private final Map<String, ShareFolder> folders;

  /** The ring under each record, and the text of each record from number 1 on. */
  private final List<Ring> rings = new ArrayList<>();

  private final List<String> records = new ArrayList<>();

  /** The attempts to sign a record, by header. */
  private final Map<Octets, Attempt> attempts = new HashMap<>();

  private final Map<Integer, List<Attempt>> signed = new HashMap<>();

  private record Attempt(int number, Octets document, boolean automatic, Set<Integer> missing) {}

  public ReshareChecker(World world, ActionChecker acts, Map<String, ShareFolder> folders) {
    this.trace = world.trace();
    this.acts = acts;
    this.folders = folders;
    rings.add(world.known().ring());
  }

  /** Returns the ring under the newest record that any node has kept. */
  public Ring ring() {
    return rings.get(rings.size() - 1);
  }

  /** Returns the ring under a kept record. */
  public Ring ring(int record) {
    return rings.get(record);
  }

  public List<String> records() {
    return List.copyOf(records);
  }

  /** Returns the number of a kept record, whichever signature it has, or else 0. */
  public int numberOf(String record) {
    String signed = record.substring(0, record.lastIndexOf('.') + 1);
    return records.stream().map(one -> one.startsWith(signed)).toList().indexOf(true) + 1;
  }

  /** Called when a node has stored a record. */
  public void kept(String node, String record) {
    if (numberOf(record) > 0) {
      return;
    }
    Ring next = ring().snapshot();
    try {
      next.take(next.next(record));
    } catch (EvidenceException e) {
      trace.broken("I3", node, "keeps a record that does not follow the newest: " + e.getMessage());
      return;
    }
    records.add(record);
    rings.add(next);
    acts.learn(next);
    trace.mix(record.hashCode());
    for (Ring.KeySet key : next.keys()) {
      trace.say(
          "record " + next.sequence(),
          "%s is %d-of-%d in epoch %d, absent %s"
              .formatted(
                  key.name(),
                  key.record().threshold(),
                  key.n(),
                  KeyEpochs.epoch(key),
                  KeyEpochs.absent(next, key.name())));
      if (!key.verificationKey()
          .equals(rings.get(0).key(key.name()).orElseThrow().verificationKey())) {
        trace.broken("I3", node, "keeps a record with another public key for " + key.name());
      }
    }
  }

  /** Requires one working epoch. Call after every change of a record or a share directory. */
  public void requireShares() {
    for (Ring.KeySet key : ring().keys()) {
      List<String> holders =
          new ArrayList<>(key.record().devices().stream().map(KeyRecord.Device::name).toList());
      holders.removeAll(KeyEpochs.absent(ring(), key.name()));
      holders.removeIf(device -> folder(device).hasLost(key));
      if (holders.size() < key.record().threshold()) {
        trace.broken("I9", key.name(), "is held only by " + holders);
      }
      for (String device : holders) {
        if (!folder(device).holds(key)) {
          trace.broken(
              "I9",
              device,
              "lacks its share of " + key.name() + " in epoch " + KeyEpochs.epoch(key));
        }
      }
    }
  }

  /** Called when a node sends a message. */
  public void left(String node, WireMessage message) {
    if (message instanceof DeviceProtocol.Prepare prepare) {
      planned(prepare);
    } else if (message instanceof DeviceProtocol.PartiallySigned partial) {
      Attempt attempt = attempts.get(partial.header());
      if (attempt != null
          && attempt.missing().remove(partial.device())
          && attempt.missing().isEmpty()) {
        completes(node, attempt);
      }
    } else if (message instanceof DeviceProtocol.Reshare carrier
        && ReshareMessage.of(carrier) instanceof ReshareMessage.Destroyed destroyed) {
      requireDestroyed(node, destroyed.receipt());
    }
  }

  /**
   * If half of the devices can use the admin key, only its automatic records exclude each other.
   */
  private void completes(String node, Attempt attempt) {
    Ring.KeySet admin = rings.get(attempt.number() - 1).swa();
    boolean majority = 2 * admin.record().threshold() > admin.n();
    List<Attempt> earlier = signed.computeIfAbsent(attempt.number(), _ -> new ArrayList<>());
    for (Attempt other : earlier) {
      if (!other.document().equals(attempt.document())
          && (majority || (other.automatic() && attempt.automatic()))) {
        trace.broken("I3", node, "completes a second record of number " + attempt.number());
      }
    }
    earlier.add(attempt);
  }

  private void planned(DeviceProtocol.Prepare prepare) {
    SigningRequest request = SignedRequest.again(prepare.signedRequest());
    Matcher name = NUMBERED.matcher(request.name());
    Octets document = prepare.content();
    if (!request.key().equals(RingRecord.SWA)
        || document == null
        || !name.find()
        || attempts.containsKey(prepare.header())) {
      return;
    }
    int number = Integer.parseInt(name.group(1));
    Ring before = rings.get(number - 1);
    boolean automatic = AutomaticRecord.isDeclared(before, request);
    attempts.put(
        prepare.header(),
        new Attempt(number, document, automatic, new HashSet<>(prepare.plan().signers())));
    if (automatic) {
      try {
        AutomaticRecord.check(before, document.toByteArray());
        acts.asksAutomatically(prepare.request(), document);
      } catch (EvidenceException e) {
        trace.broken("I2", request.requester(), "asks without approvals: " + e.getMessage());
      }
    }
  }

  private void requireDestroyed(String device, DestructionReceipt receipt) {
    for (Ring.KeySet former : KeyEpochs.former(ring(), ring().key(receipt.key()).orElseThrow())) {
      if (KeyEpochs.epoch(former) < receipt.epoch()
          && former.families().values().stream().anyMatch(folder(device)::hasPartOf)) {
        trace.broken("I1", device, "signs a receipt for a share that it still has");
      }
    }
  }

  /** Returns the files of unrevoked devices that are no share of the current epoch. */
  public List<String> leftovers() {
    List<String> found = new ArrayList<>();
    for (Ring.Party device : ring().inForce(Role.DEVICE)) {
      List<PublicRecord> current =
          ring().keysOf(device.name()).stream()
              .flatMap(key -> key.families().values().stream())
              .toList();
      folder(device.name()).besides(current).stream()
          .filter(file -> !file.endsWith(".unsigned")) // It holds no secret.
          .forEach(file -> found.add(device.name() + "/" + file));
    }
    return found;
  }

  private ShareFolder folder(String device) {
    return Objects.requireNonNull(folders.get(device));
  }
}
