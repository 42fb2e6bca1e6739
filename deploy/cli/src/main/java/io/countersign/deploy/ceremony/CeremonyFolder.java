package io.countersign.deploy.ceremony;

import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Plan;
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
 * Where the things of a ceremony lie while it runs: {@code rings/.RING.ceremony}, beside the place
 * of its ring. The table and the seats of one machine share it; each has files of its own.
 *
 * @param ring the folder that the ring will have
 */
public record CeremonyFolder(RingFolder ring) {
  private static final String BEGINS = ".begins-";
  private static final String ENDED = ".ended-";

  /** Folder of a device's shares while they are made. */
  static final String SHARES = "shares";

  public static CeremonyFolder of(Path home, String ring) {
    return new CeremonyFolder(RingFolder.of(home, ring));
  }

  public Path path() {
    return ring.ceremony();
  }

  /**
   * Makes the folder for a new ceremony, or finds that of the same one. What was there before the
   * first message is never touched.
   *
   * @throws FileAlreadyExistsException if the ring exists and should not, or another ceremony was
   *     not ended
   * @throws IOException if nothing can be written there
   */
  public void begin(Plan plan) throws IOException {
    plan.requireRunnable();
    Path rings = PrivateFiles.folder(path().resolveSibling(""));
    // Whoever makes a ring of this name has this lock.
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
            "another ceremony for a ring of this name was not ended: end it with countersign"
                + " ceremony abort, or go on with its plan");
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

  /** What a crash has left of earlier ceremonies. */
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
   * Seats that are over leave nothing behind; nor does the ceremony, if no seat and no table of
   * this machine needs its folder any more.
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
   * Parties of this machine whose table is elsewhere, and who are installed, need nothing of the
   * ceremony any more. Nor do those who were to get further keys: a device that has not installed
   * them said no word for them, and the ring does not get them.
   *
   * @return whether that were all
   */
  boolean leaveInstalled(Plan plan) throws IOException {
    for (Plan.Seat seat : plan.seats()) {
      boolean isOver = plan.addsKeys() || Files.exists(place(plan, seat));
      if (Files.exists(seat(seat.name())) && isOver) {
        Optional<ProcessLock> free = ProcessLock.tryAcquire(seat(seat.name()).resolve("lock"));
        if (free.isPresent()) {
          free.get().close();
          leave(List.of(seat));
        }
      }
    }
    return Files.notExists(path());
  }

  /** Whether parties are made in this folder, and not on machines of their own. */
  public boolean hasSeats() throws IOException {
    try (DirectoryStream<Path> seats = Files.newDirectoryStream(path().resolve("seats"))) {
      return seats.iterator().hasNext();
    }
  }

  /** The table is over, and what it keeps is kept; seats of this machine go when they are over. */
  void leaveTable() throws IOException {
    Destruction.ofTree(transcript());
    leave(List.of());
  }

  /** The ceremony is over: nothing is left of what it needed. */
  void end() throws IOException {
    if (Files.exists(path())) {
      Path rings = path().resolveSibling("");
      Path ended = PrivateFiles.temporary(rings, "." + ring.path().getFileName() + ENDED);
      PrivateFiles.move(path(), ended.resolve("ceremony"));
      Destruction.ofTree(ended);
    }
  }

  /** The ceremony has stopped: of a ring that it began to make nothing is left either. */
  void destroy(Plan plan) throws IOException {
    if (!plan.addsKeys()) {
      Destruction.ofTree(ring.path());
    }
    end();
  }

  /** The plan of the ceremony that was begun here. */
  public Optional<Plan> known() throws IOException {
    return Files.exists(plan())
        ? Optional.of(Plan.read(Files.readAllBytes(plan())))
        : Optional.empty();
  }

  /** Held by the one process that is the table. */
  Path lock() {
    return path().resolve("lock");
  }

  /** Written by who wants the table to end the ceremony: why. */
  Path abort() {
    return path().resolve("abort");
  }

  /** The plan in the form in which plans are written. */
  public Path plan() {
    return path().resolve("plan");
  }

  /** The transcript: first the plan, then a line for each record. */
  public Path transcript() {
    return path().resolve("transcript");
  }

  /** The temporary administrator's private key. */
  Path administrator() {
    return path().resolve("administrator.pem");
  }

  /** What one seat keeps until the end. */
  Path seat(String name) {
    return path().resolve("seats").resolve(name);
  }

  /** Where a party is made. */
  Path making(String name) {
    return seat(name).resolve("party");
  }

  /** What a seat's party is to have destroyed at the end, or before. */
  Path secrets(String name) {
    return seat(name).resolve("secrets");
  }

  /** Where a device's secrets lie while it is made, or gets further keys. */
  SeatWorker.Places places(Plan plan, String device) throws IOException {
    Path party = making(device);
    Path passphrase =
        plan.addsKeys()
            ? KnownDevice.device(KnownDevice.config(this, device)).passphraseFile()
            : party.resolve("keys").resolve("shares.passphrase");
    return new SeatWorker.Places(device, secrets(device), party.resolve(SHARES), passphrase);
  }

  /** The folder that a party will have; where it has one, what says that it has its shares. */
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
