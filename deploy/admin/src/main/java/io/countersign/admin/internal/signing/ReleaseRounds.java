package io.countersign.admin.internal.signing;

import static io.countersign.admin.internal.signing.ListedFiles.absolute;

import io.countersign.admin.AdminException;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rounds of a release that verify. They share the directory of the results, so each explains
 * some of its files.
 *
 * @param verified the round that was named, and then the others
 * @param failures for each other list of the release, why it does not count
 */
record ReleaseRounds(List<ListedFiles> verified, List<String> failures) {
  /**
   * Verifies the lists that {@code after} connects with a verified one, under the same demands.
   * Anybody may have put a list there, so it counts only if its requests name this release.
   */
  static ReleaseRounds of(
      ListVerification own, ListVerification.Result found, KnownOpenPgpKeys keys)
      throws IOException {
    List<ListedFiles> verified = new ArrayList<>(List.of(own.files()));
    List<String> failures = new ArrayList<>();
    Set<String> ids = new HashSet<>(ids(found));
    Set<String> counted = new HashSet<>(Set.of(found.release()));
    for (SigningList list : others(own.files().list())) {
      try {
        ListedFiles files =
            ListedFiles.of(own.files().list().signedPaths() ? list : list.withoutPaths());
        ListVerification.Result round =
            keys.applyTo(new ListVerification(files, own.ring(), own.demands()).signatures());
        if (round.failure().isPresent()) {
          failures.add(list.about(Causes.of(round.failure().get())));
        } else if (ids(round).stream().noneMatch(ids::contains)) {
          failures.add(list.about("it was signed for another release"));
        } else if (!counted.add(round.release())) {
          // Its own 'to' and certificates would admit further copies of that round's results.
          failures.add(list.about("another list has signed that round"));
        } else {
          List<String> stamps = Wholeness.timeStamps(files);
          failures.addAll(stamps);
          if (stamps.isEmpty()) {
            ids.addAll(ids(round));
            verified.add(files);
          }
        }
      } catch (AdminException e) {
        failures.add(Causes.of(e));
      }
    }
    return new ReleaseRounds(verified, failures);
  }

  /** Returns a round's id, and that of the round which it follows. */
  private static List<String> ids(ListVerification.Result round) {
    ReleasePart part = ReleasePart.of(round.batches().get(0).request()).orElseThrow();
    return Stream.of(part.release(), part.after()).filter(id -> !id.isEmpty()).toList();
  }

  /** Returns a list, and the earlier ones that it names with {@code after}. */
  static List<SigningList> withEarlier(SigningList list) {
    Map<Path, SigningList> all = new LinkedHashMap<>();
    Optional<SigningList> next = Optional.of(list);
    while (next.isPresent() && all.putIfAbsent(absolute(next.get().file()), next.get()) == null) {
      next = next.get().after().map(ListReceipt::list).flatMap(ReleaseRounds::read);
    }
    return List.copyOf(all.values());
  }

  /** Returns the earlier lists, and then those beside one of them that follow any of these. */
  private static List<SigningList> others(SigningList own) throws IOException {
    List<SigningList> all = new ArrayList<>(withEarlier(own));
    Set<Path> seen = new HashSet<>(all.stream().map(list -> absolute(list.file())).toList());
    for (int at = 0; at < all.size(); at++) {
      Path file = absolute(all.get(at).file());
      for (SigningList list : beside(all.get(at).file())) {
        if (list.after().filter(receipt -> absolute(receipt.list()).equals(file)).isPresent()
            && seen.add(absolute(list.file()))) {
          all.add(list);
        }
      }
    }
    return all.subList(1, all.size());
  }

  /** Returns the lists in a list's directory whose names end as its own does. */
  private static List<SigningList> beside(Path list) throws IOException {
    String ending = String.valueOf(list.getFileName()).replaceFirst("^.*\\.|^[^.]*$", "");
    try (Stream<Path> files = Files.list(list.resolveSibling(""))) {
      return files
          .filter(file -> file.toString().endsWith(ending) && Files.isRegularFile(file))
          .sorted()
          .flatMap(file -> read(file).stream())
          .toList();
    }
  }

  private static Optional<SigningList> read(Path file) {
    try {
      return Optional.of(SigningList.read(file));
    } catch (AdminException noList) {
      return Optional.empty();
    }
  }
}
