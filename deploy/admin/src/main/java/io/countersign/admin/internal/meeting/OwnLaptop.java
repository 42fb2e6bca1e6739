package io.countersign.admin.internal.meeting;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.admin.internal.session.Session;
import io.countersign.coordinator.LocksView;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.net.MeetingHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of this machine's device, coordinator and requester that a meeting reads and writes.
 */
final class OwnLaptop {
  private final Path home;
  private final RingFolder folder;
  private final Session session;
  private final Laptop laptop;
  private String writtenHosts = "";

  /**
   * Finds the laptop of a session's requester.
   *
   * @throws AdminException if the ring has no laptops, or this one has been replaced
   */
  OwnLaptop(Path home, RingFolder folder, Session session) {
    this.home = home;
    this.folder = folder;
    this.session = session;
    this.laptop =
        find(session)
            .orElseThrow(() ->
                new AdminException(
                    Reason.LOCAL,
                    "this machine is no laptop of ring %s. Only a ring from 'countersign ring init --holders' has meetings: name it with --ring"
                        .formatted(session.ring().name())));
  }

  /** Returns the laptop of a session's requester, if it is a laptop's. */
  static Optional<Laptop> find(Session session) {
    return Laptop.in(session.ring()).stream()
        .filter(one -> one.requester().equals(session.config().requester()))
        .findFirst();
  }

  StoredCertificates certificates() {
    return new StoredCertificates(
        folder.node(laptop.coordinator()).path().resolve("journal"), session.ring());
  }

  Laptop laptop() {
    return laptop;
  }

  Path attendanceFile() {
    return folder.path().resolve("attendance.json");
  }

  /** Returns the file with the lines that closed this laptop's last meeting. */
  static Path minutesFile(RingFolder folder) {
    return folder.path().resolve("last-meeting.txt");
  }

  /** Returns the directories of its three parties. */
  private List<Path> parties() {
    return List.of(
        folder.node(laptop.name()).path(),
        folder.node(laptop.coordinator()).path(),
        RequesterFiles.directory(folder));
  }

  /** Gives its parties the laptops' addresses, unless they have these already. */
  void writeHosts(String hosts) throws IOException {
    if (!hosts.equals(writtenHosts)) {
      for (Path party : parties()) {
        PrivateFiles.replace(
            party.resolve(MeetingHosts.FILE),
            MeetingHosts.heading(ProcessHandle.current()) + hosts);
      }
      writtenHosts = hosts;
    }
  }

  /** Deletes the addresses, which mean nothing after the meeting. */
  void deleteHosts() {
    for (Path party : parties()) {
      // If one stays, the next meeting replaces it.
      var _ = party.resolve(MeetingHosts.FILE).toFile().delete();
    }
  }

  /**
   * Gives the requester the records that its own coordinator has stored, and then those that others
   * offer. Each is verified against the admin key.
   *
   * @param offered records by number
   * @throws EvidenceException if an offered record does not follow from the requester's newest
   */
  void takeRecords(Map<Long, String> offered) throws IOException {
    Ring ring = session.ring();
    RecordFolder own = session.keys().records();
    RecordFolder coordinator = recordsOf(laptop.coordinator());
    while (true) {
      long number = ring.sequence() + 1;
      Optional<String> text =
          coordinator.text(number).or(() -> Optional.ofNullable(offered.get(number)));
      if (text.isEmpty()) {
        return;
      }
      new RecordFiles(own.file(0)).add(ring, number, text.get());
    }
  }

  /**
   * Prepares the stopped nodes for their next start. It copies the requester's records to them,
   * writes all coordinators' addresses into the requester's configuration, and shuts out the
   * laptops that may no longer attend.
   */
  void updateParties() throws IOException {
    Ring ring = session.ring();
    Map<String, String> apis =
        Laptop.in(ring).stream().collect(Collectors.toMap(Laptop::coordinator, Laptop::apiAddress));
    new Installer(home, Welcome.of(session, folder).withApis(apis), ring, Listener.SILENT)
        .updateParties(Map.of());
    shutOutExcluded();
  }

  /**
   * Makes this laptop's parties refuse the nodes of each laptop whose requester is revoked. The
   * record lists those nodes until a full meeting replaces them, and a thief may have them.
   */
  private void shutOutExcluded() throws IOException {
    Ring ring = session.ring();
    List<String> serials =
        Laptop.in(ring).stream()
            .filter(other -> !other.equals(laptop) && other.isExcludedFrom(ring))
            .flatMap(other -> Stream.of(other.name(), other.coordinator()))
            .flatMap(node -> ring.party(node).stream())
            .map(Ring.Party::serial)
            .toList();
    for (Path party : parties()) {
      RecordFiles files = new RecordFiles(party.resolve("ring.jws"));
      Set<String> all = new TreeSet<>(files.shutOut());
      if (all.addAll(serials)) {
        files.write(files.shutOutFile(), String.join(" ", all));
      }
    }
  }

  /**
   * Returns the cards that open all of this laptop's locked shares, or empty if the ring cannot
   * say. A lock changes only when it is opened, so attending a meeting may leave it with older
   * cards.
   */
  Optional<List<String>> cardsOfLocks() throws InterruptedException {
    List<LocksView.Share> shares;
    try {
      shares =
          session.api().locks().shares().stream()
              .filter(share -> share.device().equals(laptop.name()))
              .toList();
    } catch (ApiException noCoordinator) {
      return Optional.empty();
    }
    if (shares.isEmpty() || shares.stream().anyMatch(share -> share.need() == 0)) {
      return Optional.empty();
    }
    Set<String> cards = new TreeSet<>(shares.get(0).agents());
    shares.forEach(share -> cards.retainAll(share.agents()));
    return Optional.of(List.copyOf(cards));
  }

  /** Returns true if the device has stored the newest record that the requester knows. */
  boolean isDeviceCurrent() {
    return Files.exists(recordsOf(laptop.name()).file(session.ring().sequence()));
  }

  private RecordFolder recordsOf(String node) {
    return RecordFolder.beside(folder.node(node).path().resolve("ring.jws"));
  }

  /** Returns the ring after each of its records. */
  List<Ring> history() throws IOException {
    return MeetingReport.replay(Welcome.of(session, folder).records(), session.ring().genesis());
  }
}
