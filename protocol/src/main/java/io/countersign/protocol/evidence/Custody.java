package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.AccessPolicy.put;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of an {@link AccessPolicy} that says where shares are kept, and where they are to go.
 *
 * @param reshares the approved resharings that are not committed yet, at most one for each key
 * @param leaving the devices to revoke once they hold no key
 * @param keys the keys whose storage is not the default
 * @param copies the approved backups and standbys
 * @param restores the parties that were brought back from a copy
 * @param origins the manufacturers' certificates of devices that joined after record 0
 */
public record Custody(
    List<Reshare> reshares,
    List<String> leaving,
    List<Storage> keys,
    List<Copy> copies,
    List<Restore> restores,
    List<Origin> origins) {

  public static final Custody NONE =
      new Custody(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

  public Custody {
    reshares = List.copyOf(reshares);
    leaving = List.copyOf(leaving);
    keys = List.copyOf(keys);
    copies = List.copyOf(copies);
    restores = List.copyOf(restores);
    origins = List.copyOf(origins);
  }

  /**
   * An order to share a key again, with the same public key.
   *
   * @param ordered number of the record that was current when it was drafted; it makes each order
   *     unique
   * @param devices the new holders; a device's index is its position plus 1
   */
  public record Reshare(String key, long ordered, int threshold, List<Holder> devices) {
    public Reshare {
      devices = List.copyOf(devices);
    }

    public Optional<Holder> holder(String device) {
      return devices.stream().filter(holder -> holder.device().equals(device)).findFirst();
    }
  }

  /**
   * A device of a {@link Reshare}.
   *
   * @param approvers exactly those who may approve for the key at this device after the commit
   */
  public record Holder(String device, int quorum, List<String> approvers) {
    public Holder {
      approvers = List.copyOf(approvers);
    }
  }

  /**
   * The way in which devices keep the shares of a key.
   *
   * @param name name of the key
   * @param unlock one of {@link #MODES}
   * @param refreshEvery seconds between scheduled refreshes; 0 for never
   */
  public record Storage(String name, String unlock, long refreshEvery) {
    /** The device's passphrase opens the share. */
    public static final String FILE = "file";

    /** The device's approvers open the share after each start. */
    public static final String ARMING = "arming";

    /** The approvals of a request open the share for that request. */
    public static final String REQUEST = "request";

    /** The unlock modes, weakest first. */
    public static final List<String> MODES = List.of(FILE, ARMING, REQUEST);

    /** The shortest interval between scheduled refreshes, in seconds. */
    public static final long MIN_REFRESH_SECONDS = 60;

    /** The longest interval between scheduled refreshes, in seconds: 3,650 days. */
    public static final long MAX_REFRESH_SECONDS = 3650L * 24 * 3600;

    static Storage defaults(String key) {
      return new Storage(key, FILE, 0);
    }
  }

  /**
   * A copy of one party's content, encrypted to custodians.
   *
   * @param kind {@link #BACKUP}, {@link #STANDBY}, {@link #HOT_STANDBY} or {@code renewing-backup}
   * @param need the number of custodians who open it
   * @param keyIds the sharings that the party held then, as {@link KeyEpochs#keyIds}
   * @param locks the locks of those shares, which the copy keeps when cards change
   * @param enrolment the {@link Enrolment} of a hot standby's card, as a compact JWS; else empty
   */
  public record Copy(
      String id,
      String party,
      String kind,
      int need,
      List<Custodian> custodians,
      List<String> keyIds,
      List<Lock> locks,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String enrolment) {
    public static final String BACKUP = "backup";
    public static final String STANDBY = "standby";

    /** A standby that gets a device's present and future shares, so it names no sharing or lock. */
    public static final String HOT_STANDBY = "hot-standby";

    public Copy {
      custodians = List.copyOf(custodians);
      keyIds = List.copyOf(keyIds);
      locks = List.copyOf(locks);
    }

    /** Creates a backup or a cold standby. */
    public Copy(
        String id,
        String party,
        String kind,
        int need,
        List<Custodian> custodians,
        List<String> keyIds,
        List<Lock> locks) {
      this(id, party, kind, need, custodians, keyIds, locks, "");
    }

    /** Creates a copy that holds no locked share. */
    public Copy(
        String id,
        String party,
        String kind,
        int need,
        List<Custodian> custodians,
        List<String> keyIds) {
      this(id, party, kind, need, custodians, keyIds, List.of());
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Copy of(CopyForm form) {
      return form.copy();
    }
  }

  /**
   * The lock of a share in a {@link Copy}.
   *
   * @param need the number of cards that open it
   * @param cards each as its holder's name, a colon, and 16 hex digits of the SHA-256 of its
   *     agreement key
   */
  public record Lock(String key, int need, List<String> cards) {
    public Lock {
      cards = List.copyOf(cards);
    }
  }

  /**
   * A holder of one part of the key to a {@link Copy}.
   *
   * @param agreement SubjectPublicKeyInfo of their P-256 agreement key, DER in hex
   */
  public record Custodian(String name, String agreement) {}

  /**
   * The approval of one restoration.
   *
   * @param copy id of the {@link Copy}
   */
  public record Restore(String id, String party, String copy) {}

  /**
   * The evidence that a new device is of an approved model.
   *
   * @param chain the certificates from its identity key to its manufacturer, as in a ceremony
   */
  public record Origin(String device, List<String> chain) {
    public Origin {
      chain = List.copyOf(chain);
    }
  }

  public Optional<Reshare> reshare(String key) {
    return reshares.stream().filter(entry -> entry.key().equals(key)).findFirst();
  }

  /** Returns a key's storage, or the default: unlocked by file, and no schedule. */
  public Storage storage(String key) {
    return Named.find(keys, Storage::name, key).orElseGet(() -> Storage.defaults(key));
  }

  /** Returns a key's unlock mode, one of {@link Storage#MODES}. */
  public String unlock(String key) {
    return storage(key).unlock();
  }

  /** Returns true if only approvers can open a key's shares. */
  public boolean isLocked(String key) {
    return !unlock(key).equals(Storage.FILE);
  }

  public Optional<Copy> copy(String id) {
    return copies.stream().filter(entry -> entry.id().equals(id)).findFirst();
  }

  /** Returns the copies of a party, oldest first. */
  public List<Copy> copiesOf(String party) {
    return copies.stream().filter(entry -> entry.party().equals(party)).toList();
  }

  public Optional<Restore> restore(String id) {
    return restores.stream().filter(entry -> entry.id().equals(id)).findFirst();
  }

  /** Returns a copy in which the order replaces that of the same key, or is appended. */
  public Custody with(Reshare entry) {
    return new Custody(
        put(reshares, entry, Reshare::key), leaving, keys, copies, restores, origins);
  }

  /** See {@link #with(Reshare)}. The default storage removes the key's entry. */
  public Custody with(Storage entry) {
    List<Storage> entries = put(keys, entry, Storage::name);
    entries.remove(Storage.defaults(entry.name()));
    return new Custody(reshares, leaving, entries, copies, restores, origins);
  }

  /** See {@link #with(Reshare)}. */
  public Custody with(Copy entry) {
    return new Custody(reshares, leaving, keys, put(copies, entry, Copy::id), restores, origins);
  }

  /** See {@link #with(Reshare)}. */
  public Custody with(Restore entry) {
    return new Custody(reshares, leaving, keys, copies, put(restores, entry, Restore::id), origins);
  }

  /** See {@link #with(Reshare)}. */
  public Custody with(Origin entry) {
    return new Custody(
        reshares, leaving, keys, copies, restores, put(origins, entry, Origin::device));
  }

  /** Returns a copy in which a device is leaving, or is not. */
  public Custody withLeaving(String device, boolean leaves) {
    List<String> names =
        Stream.concat(leaving.stream(), Stream.of(device))
            .filter(name -> leaves || !name.equals(device))
            .distinct()
            .toList();
    return new Custody(reshares, names, keys, copies, restores, origins);
  }

  /** Returns a copy in which a key has another unlock mode, and the same schedule. */
  public Custody withUnlock(String key, String mode) {
    return with(new Storage(key, mode, storage(key).refreshEvery()));
  }

  public Custody withoutReshare(String key) {
    List<Reshare> others = reshares.stream().filter(entry -> !entry.key().equals(key)).toList();
    return new Custody(others, leaving, keys, copies, restores, origins);
  }

  public Custody withoutCopy(String id) {
    List<Copy> others = copies.stream().filter(entry -> !entry.id().equals(id)).toList();
    return new Custody(reshares, leaving, keys, others, restores, origins);
  }
}
