package io.countersign.deploy.ceremony;

import io.countersign.deploy.ceremony.internal.SeatFolders;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The working directory of a running ceremony: {@code rings/.RING.ceremony}, beside the ring's own
 * directory. The relay (table) and the participants (seats) on one machine share it, each with its
 * own files.
 *
 * @param ring the directory that the ring will have
 */
public record CeremonyFolder(RingFolder ring) {
  private static final String BEGINS = ".begins-";
  private static final String ENDED = ".ended-";

  /** Subdirectory that holds a device's shares during the ceremony. */
  static final String SHARES = "shares";

  public static CeremonyFolder of(Path home, String ring) {
    return new CeremonyFolder(RingFolder.of(home, ring));
  }

  public Path path() {
    return ring.ceremony();
  }

  /**
   * Creates the directory for a new ceremony, or reuses that of the same ceremony. Never touches an
   * existing ring.
   *
   * @throws FileAlreadyExistsException if the plan creates a ring that already exists, or another
   *     ceremony is unfinished
   * @throws IOException if the directory is not writable
   */
  public void begin(Plan plan) throws IOException {
    plan.requireRunnable();
    Path rings = PrivateFiles.folder(path().resolveSibling(""));
    // Every process that creates a ring of this name takes this lock.
    Path lock = rings.resolve("." + ring.path().getFileName() + ".lock");
    try (ProcessLock held = ProcessLock.acquire(lock, () -> {})) {
      begin(plan, rings, held);
    }
  }

  private void begin(Plan plan, Path rings, ProcessLock held) throws IOException {
    Objects.requireNonNull(held);
    Optional<Plan> known = known();
    if (known.isPresent()) {
      if (!known.get().equals(plan)) {
        throw new FileAlreadyExistsException(
            path().toString(),
            null,
            "another ceremony for a ring of this name is unfinished: end it with countersign"
                + " ring ceremony abort, or continue with its plan");
      }
      return;
    }
    if (!plan.addsKeys() && Files.exists(ring.path())) {
      throw new FileAlreadyExistsException(
          ring.path().toString(), null, "a ring of this name exists: choose another name or home");
    }
    sweep(rings);
    Path fresh = PrivateFiles.temporary(rings, "." + ring.path().getFileName() + BEGINS);
    PrivateFiles.folder(fresh.resolve("seats"));
    PrivateFiles.create(fresh.resolve("plan"), plan.octets());
    PrivateFiles.move(fresh, path());
  }

  /** Destroys the temporary directories that earlier ceremonies left in a crash. */
  private void sweep(Path rings) throws IOException {
    String name = "." + ring.path().getFileName();
    for (String left : List.of(name + BEGINS, name + ENDED)) {
      try (DirectoryStream<Path> folders = Files.newDirectoryStream(rings, left + "*")) {
        for (Path folder : folders) {
          Destruction.ofTree(folder);
        }
      }
    }
  }

  /**
   * Destroys the files of finished participants, and the whole directory once no participant or
   * relay on this machine needs it.
   */
  public void leave(List<Plan.Seat> seats) throws IOException {
    for (Plan.Seat seat : seats) {
      Destruction.ofTree(seat(seat.name()));
    }
    if (!hasSeats() && Files.notExists(transcript())) {
      end();
    }
  }

  /**
   * Cleans up after participants whose relay is on another machine: those that are installed or, in
   * a ceremony that adds keys, all of them. (A device that has not installed the new shares has not
   * confirmed them, so the ring does not get the keys.) Skips running participants.
   *
   * @return true if nothing is left of the ceremony
   */
  boolean leaveInstalled(Plan plan) throws IOException {
    for (Plan.Seat seat : plan.seats()) {
      boolean isOver = plan.addsKeys() || Files.exists(place(plan, seat));
      if (Files.exists(seat(seat.name())) && isOver && isIdle(seat)) {
        leave(List.of(seat));
      }
    }
    return Files.notExists(path());
  }

  /**
   * Destroys what participants left of an earlier ceremony of the same kind, whose end they did not
   * hear. Does nothing if one of them runs or is installed in a new ring, or if the relay is here.
   *
   * @return true if it destroyed anything
   */
  public boolean makeWayFor(Plan plan) throws IOException {
    Optional<Plan> earlier =
        known().filter(other -> !other.equals(plan) && other.addsKeys() == plan.addsKeys());
    if (earlier.isEmpty()
        || (!plan.addsKeys() && Files.exists(ring.path()))
        || Files.exists(transcript())) {
      return false;
    }
    for (Plan.Seat seat : earlier.get().seats()) {
      if (Files.exists(seat(seat.name())) && !isIdle(seat)) {
        return false;
      }
    }
    leave(earlier.get().seats());
    return true;
  }

  private boolean isIdle(Plan.Seat seat) throws IOException {
    Optional<ProcessLock> free = ProcessLock.tryAcquire(seat(seat.name()).resolve("lock"));
    if (free.isPresent()) {
      free.get().close();
    }
    return free.isPresent();
  }

  /** Returns true if any participant keeps its files in this directory. */
  public boolean hasSeats() throws IOException {
    try (DirectoryStream<Path> seats = Files.newDirectoryStream(path().resolve("seats"))) {
      return seats.iterator().hasNext();
    }
  }

  /**
   * Destroys the relay's working transcript, after it was archived. Local participants clean up
   * when they finish.
   */
  void leaveTable() throws IOException {
    Destruction.ofTree(transcript());
    leave(List.of());
  }

  /** Destroys the working directory of a finished ceremony. */
  void end() throws IOException {
    if (Files.exists(path())) {
      Path rings = path().resolveSibling("");
      Path ended = PrivateFiles.temporary(rings, "." + ring.path().getFileName() + ENDED);
      PrivateFiles.move(path(), ended.resolve("ceremony"));
      Destruction.ofTree(ended);
    }
  }

  /** Destroys the working directory of a stopped ceremony, and the ring that it began to create. */
  void destroy(Plan plan) throws IOException {
    if (!plan.addsKeys()) {
      Destruction.ofTree(ring.path());
    }
    end();
  }

  /** Returns the plan of the ceremony that was started here, if any. */
  public Optional<Plan> known() throws IOException {
    return Files.exists(plan())
        ? Optional.of(Plan.read(Files.readAllBytes(plan())))
        : Optional.empty();
  }

  /** Returns the lock file that the relay's process holds. */
  Path lock() {
    return path().resolve("lock");
  }

  /** Returns the file that asks the relay to abort. It contains the reason. */
  Path abort() {
    return path().resolve("abort");
  }

  /** Returns the file with the encoded plan. */
  public Path plan() {
    return path().resolve("plan");
  }

  /** Returns the transcript file: the plan, then one line for each message. */
  public Path transcript() {
    return path().resolve("transcript");
  }

  /** Returns the file with the temporary administrator's private key. */
  Path administrator() {
    return path().resolve("administrator.pem");
  }

  /** Returns a participant's working directory. */
  Path seat(String name) {
    return SeatFolders.working(path(), name);
  }

  /** Returns the staging directory of a party's files. */
  Path making(String name) {
    return SeatFolders.staging(path(), name);
  }

  /**
   * Returns the file with a participant's ephemeral secrets, which is destroyed by the end of the
   * ceremony.
   */
  Path secrets(String name) {
    // A token protects only the files in subdirectories.
    boolean hasToken = Files.exists(seat(name).resolve(Protection.FILE));
    return seat(name).resolve(hasToken ? "ephemeral/secrets" : "secrets");
  }

  /** Returns the paths of a device's secrets during the ceremony. */
  SeatWorker.Places places(Plan plan, String device) throws IOException {
    Path party = making(device);
    if (plan.addsKeys()) {
      NodeConfig.DevicePart existing = ExistingDevice.device(ExistingDevice.config(this, device));
      return new SeatWorker.Places(
          device,
          secrets(device),
          party.resolve(SHARES),
          existing.passphraseFile(),
          Optional.of(existing.passphrase()::open),
          Optional.of(existing.shares()));
    }
    Path passphrase = party.resolve("keys").resolve("shares.passphrase");
    return new SeatWorker.Places(device, secrets(device), party.resolve(SHARES), passphrase);
  }

  /**
   * Returns the party's final directory or, when keys are added, the marker that its new shares are
   * installed.
   */
  Path place(Plan plan, Plan.Seat seat) {
    if (plan.addsKeys()) {
      return seat(seat.name()).resolve("installed");
    }
    if (seat.kind() != Role.REQUESTER) {
      return ring.node(seat.name()).path();
    }
    boolean first = plan.seats(Role.REQUESTER).get(0).equals(seat);
    return first ? ring.client() : ring.path().resolve("client-" + seat.name());
  }
}
