package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.CLOCK;
import static io.countersign.admin.internal.index.AptRepository.HEAD;
import static io.countersign.admin.internal.index.AptRepository.NOW;
import static io.countersign.admin.internal.index.AptRepository.PACKAGES;
import static io.countersign.admin.internal.index.AptRepository.RELEASE;
import static io.countersign.admin.internal.index.AptRepository.SUITE;
import static io.countersign.admin.internal.index.AptRepository.bytes;
import static io.countersign.admin.internal.index.AptRepository.control;
import static io.countersign.admin.internal.index.AptRepository.dated;
import static io.countersign.admin.internal.index.AptRepository.deb;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.format.FormatTrial;
import io.countersign.client.internal.openpgp.OpenPgpFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that hold for every format, tried with apt's. */
class IndexCheckTest {
  private static final String WIDGET = "pool/widget_1.deb";

  @TempDir Path folder;
  private AptRepository own;
  private AptRepository server;

  @BeforeEach
  void start() throws IOException {
    own = new AptRepository(folder.resolve("own"));
    server = new AptRepository(folder.resolve("server"));
  }

  static void assertRefused(ThrowingCallable call, String... parts) {
    assertThatThrownBy(call).isInstanceOf(IndexException.class).hasMessageContainingAll(parts);
  }

  private static List<String> changes(IndexResult result) {
    return result.changes().orElseThrow().stream()
        .map(one -> "%s %s %s>%s".formatted(one.kind(), one.name(), one.from(), one.to()))
        .toList();
  }

  @Test
  void countsAFileOnceThoughSeveralListsHaveIt() throws IOException {
    String widget = own.add("widget", "1");
    own.packages(widget, own.add("gadget", "1")).list("main/binary-arm64/Packages", widget, "");

    assertThat(own.follow())
        .isEqualTo(
            new IndexResult(
                2, 0, Optional.empty(), Optional.empty(), Optional.empty(), List.of(), List.of()));
  }

  @Test
  void refusesACopyThatDiffersEvenIfItsEntryIsPublished() throws IOException {
    String widget = own.add("widget", "1");
    PublishedRepository published = server.publish(server.packages(widget).release());
    byte[] other = Files.readAllBytes(own.root.resolve(WIDGET));
    other[other.length - 1]++;
    own.packages(widget).write(WIDGET, other);

    assertRefused(() -> own.follow(published), "your copy of " + WIDGET + " differs");
  }

  @Test
  void checksEveryHashAndTheSize() throws IOException {
    String widget = own.add("widget", "1");
    for (String wrong :
        List.of(
            widget.replaceFirst("MD5sum: .*", "MD5sum: " + "0".repeat(32)),
            widget.replaceFirst("SHA256: .*", "SHA256: " + "0".repeat(64)),
            widget.replaceFirst("Size: ", "Size: 1"))) {
      assertRefused(() -> own.packages(widget, wrong).follow(), WIDGET + " differs");
    }
  }

  @Test
  void aWeakHashAloneDoesNotCount() throws IOException {
    String weak = own.add("widget", "1").replaceFirst("SHA256: .*\n", "");
    PublishedRepository published = server.publish(server.packages(weak).release());

    assertRefused(() -> own.packages(weak).follow(), WIDGET, "no strong hash");
    Files.delete(own.root.resolve(WIDGET));
    assertRefused(() -> own.follow(published), WIDGET, "no strong hash");
  }

  @Test
  void needsCopiesOnlyOfWhatHasChanged() throws IOException {
    String gadget = server.add("gadget", "1");
    server.packages(gadget, server.add("widget", "1"));
    own.packages(gadget, own.add("widget", "2"));

    IndexResult result = own.follow(server.publish(server.release()));

    assertThat(result.compared()).isOne();
    assertThat(result.unchanged()).isOne();
    assertThat(result.publishedDate()).contains(NOW);
    assertThat(changes(result)).containsExactly("UPGRADED widget 1>2");
    assertRefused(own::follow, "pool/gadget_1.deb", "you have no copy");
  }

  @Test
  void anEntryThatChangesOrMovesNeedsACopy() throws IOException {
    String widget = server.add("widget", "1");
    PublishedRepository published = server.publish(server.packages(widget).release());

    own.packages(widget.replace("libc6", "backdoor"));
    assertRefused(() -> own.follow(published), WIDGET + " is new or changed");
    own.packages(widget).list("contrib/binary-amd64/Packages", widget, "");
    assertRefused(() -> own.follow(published), WIDGET + " is new or changed");
  }

  @Test
  void namesOnlyTheFirstOfManyFiles() throws IOException {
    String[] entries = new String[13];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = server.add("p" + i, "1");
    }

    assertRefused(() -> own.packages(entries).follow(), "pool/p9_1.deb", "and 3 more");
  }

  @Test
  void listsWhatChangesWithTheWorstFirst() throws IOException {
    String kept = server.add("pruned", "2");
    String old = server.add("withdrawn", "1");
    server.packages(
        kept,
        old,
        server.add("pruned", "1"),
        server.add("withdrawn", "2"),
        server.add("gone", "1"),
        server.add("epoch", "1:1"),
        server.add("rebuilt", "1"),
        server.add("up", "1.9"));
    own.packages(
        kept,
        old,
        own.add("epoch", "2"),
        own.add("pool/rebuilt_1.deb", control("rebuilt", "1"), ".xz"),
        own.add("up", "1.10"),
        own.add("up", "1.0"),
        own.add("new", "1"));

    assertThat(changes(own.follow(server.publish(server.release()))))
        .containsExactly(
            "DOWNGRADED epoch 1:1>2",
            "DOWNGRADED withdrawn 2>1",
            "REMOVED gone 1>",
            "REMOVED pruned 1>",
            "REPLACED rebuilt 1>1",
            "ADDED new >1",
            "ADDED up >1.0",
            "UPGRADED up 1.9>1.10");
  }

  @Test
  void anotherListDoesNotHideADowngrade() throws IOException {
    String first = server.add("widget", "1");
    String second = server.add("widget", "2");
    server.packages(first, second).list("beta/binary-amd64/Packages", second, "");
    own.packages(first).list("beta/binary-amd64/Packages", second, "");

    assertThat(own.follow(server.publish(server.release())).changes().orElseThrow())
        .containsExactly(
            new PackageChange(
                PackageChange.Kind.DOWNGRADED,
                "widget",
                "amd64",
                "2",
                "1",
                List.of("main/binary-amd64")));
  }

  @Test
  void notesFieldsThatChangeAndALongerLife() throws IOException {
    own.packages();
    String fields =
        HEAD
            + "NotAutomatic: yes\n"
            + dated("Date", NOW)
            + dated("Valid-Until", NOW.plusSeconds(86_400));

    assertThat(own.follow(server.publish(server.packages().release(fields))).warnings())
        .containsExactly(
            "it never expires, but the published index is valid for 1 day",
            "NotAutomatic changes from \"yes\" to \"\"");
  }

  @Test
  void refusesAPublishedIndexThatIsStaleOrOfAnotherRepository() throws IOException {
    String widget = server.add("widget", "1");
    server.packages(widget);
    own.packages(widget);
    String earlier = dated("Date", NOW.minusSeconds(60));

    assertPublishedRefused(
        HEAD + earlier + dated("Valid-Until", NOW.minusSeconds(1)), "expired at");
    assertPublishedRefused(HEAD.replace("stable", "beta") + earlier, "another repository");
    assertPublishedRefused(HEAD.replace("Example", "Other") + earlier, "another repository");
    assertPublishedRefused(HEAD + dated("Date", NOW.plusSeconds(1)), "the published one is dated");
    PublishedRepository published = server.publish(server.release());
    byte[] undated = bytes(own.release(HEAD));
    assertRefused(
        () -> own.check(Optional.of(published)).follow(RELEASE, undated, undated), "has no date");
  }

  private void assertPublishedRefused(String fields, String cause) {
    assertRefused(() -> own.follow(server.publish(server.release(fields))), RELEASE, cause);
  }

  @Test
  void thePublishedIndexMustBeSignedByTheKey() throws IOException {
    String widget = server.add("widget", "1");
    own.packages(widget);
    String release = server.packages(widget).release();
    server.write(RELEASE, bytes(release));
    assertRefused(() -> own.follow(server.published()), "not signed by this key", "no signature");

    server.write(RELEASE + ".gpg", bytes(server.signed(new OpenPgpFormat(), release)));
    assertThat(own.follow(server.published()).unchanged()).isOne();
    IndexFiles files = server.published().files();
    assertRefused(
        () -> own.follow(new PublishedRepository(files, List.of(FormatTrial.OTHER_KEY))),
        "not signed by this key");
    assertThat(
            own.follow(
                    new PublishedRepository(files, List.of(FormatTrial.OTHER_KEY, FormatTrial.KEY)))
                .unchanged())
        .isOne();

    server.write(RELEASE, bytes("Label: x\n" + release));
    assertRefused(() -> own.follow(server.published()), "not signed by this key", "Release.gpg");
  }

  @Test
  void readsOnlyWhatThePublishedSignatureCovers() throws IOException {
    PublishedRepository published = server.publish(server.packages().release());
    String widget = server.add("widget", "1");
    server.write(RELEASE, bytes(server.packages(widget).release()));
    own.packages(widget);

    assertRefused(
        () -> own.follow(published), "in the published repository", "Packages.gz differs");
    Path clear = server.root.resolve(SUITE + "InRelease");
    Files.writeString(clear, server.release() + "\n" + Files.readString(clear));
    assertRefused(() -> own.follow(published), "not signed by this key");
  }

  @Test
  void withNothingPublishedEveryFileNeedsACopy() throws IOException {
    assertThat(own.packages(own.add("widget", "1")).follow(server.published()).changes()).isEmpty();
    assertRefused(
        () -> own.packages(server.add("gadget", "1")).follow(server.published()), "no copy");
  }

  @Test
  void anOwnIndexMayDifferInItsDates() throws IOException {
    own.packages(own.add("widget", "1"));
    String mine =
        own.release(HEAD + dated("Date", NOW) + dated("Valid-Until", NOW.plusSeconds(3600)));
    String earlier = HEAD + dated("Date", NOW.minusSeconds(60));

    assertThat(follow(earlier + dated("Valid-Until", NOW.plusSeconds(3540)), mine).compared())
        .isOne();
    assertRefused(
        () -> follow(earlier + dated("Valid-Until", NOW.plusSeconds(3541)), mine),
        "is valid for 1 hour 1 second, but your copy is valid for 1 hour");
    assertRefused(() -> follow(earlier, mine), "never expires");
    assertRefused(
        () -> follow(earlier + dated("Valid-Until", NOW.minusSeconds(1)), mine), "expired");
    assertRefused(() -> follow(HEAD + dated("Date", NOW.plusSeconds(11)), own.release()), "future");
    assertThat(follow(HEAD + dated("Date", NOW.plusSeconds(10)), own.release()).compared()).isOne();
  }

  @Test
  void namesWhatElseDiffersFromTheOwnIndex() throws IOException {
    String mine = own.packages(own.add("widget", "1")).release();
    assertRefused(
        () -> follow(HEAD + "Label: x\n" + dated("Date", NOW), mine), "its dates (Label)");

    own.packages();
    assertRefused(() -> follow(HEAD + dated("Date", NOW), mine), SUITE + PACKAGES);
  }

  private IndexResult follow(String signedFields, String mine) throws IOException {
    return own.check(Optional.empty())
        .follow(RELEASE, bytes(own.release(signedFields)), bytes(mine));
  }

  @Test
  void aPackageThatWasSignedInsideCountsInPlaceOfItsCopy() throws IOException {
    String release = own.packages(server.add("widget", "1")).release();
    Path copy = own.write(WIDGET, deb(control("widget", "1"), ""));
    RequestersFiles signed = path -> Optional.of(server.root.resolve(path));

    assertThat(follow(release, signed).compared()).isOne();
    assertRefused(() -> follow(release, _ -> Optional.of(copy)), WIDGET + " differs");
    String forged = own.packages(server.add("widget", "1").replace("libc6", "x")).release();
    assertRefused(() -> follow(forged, signed), WIDGET, "Depends");
  }

  private IndexResult follow(String release, RequestersFiles signed) throws IOException {
    return new OwnIndexes(own.root, CLOCK, Optional.empty(), signed)
        .follow(RELEASE, bytes(release), bytes(release));
  }

  @ParameterizedTest
  @ValueSource(strings = {"../server/", "pool/../../server/", "/", "..\\server\\", "C:/", "./C:"})
  void aPathNeverLeavesTheCopy(String start) throws IOException {
    own.packages(server.add("widget", "1").replace("Filename: ", "Filename: " + start));

    assertRefused(own::follow, WIDGET, "leaves the repository");
  }

  @Test
  void aSymbolicLinkMustEndInside() throws IOException {
    own.packages(server.add("widget", "1"));
    Path link = Files.createSymbolicLink(own.root.resolve("pool"), server.root.resolve("pool"));
    assertRefused(own::follow, "a symbolic link leads " + WIDGET + " out");

    Files.delete(link);
    Files.createSymbolicLink(
        link, Files.move(server.root.resolve("pool"), own.root.resolve("real")));
    assertThat(own.follow().compared()).isOne();
  }

  @Test
  void aDirectoryIsNoCopy() throws IOException {
    own.packages(server.add("widget", "1"));
    Files.createDirectories(own.root.resolve(WIDGET));

    assertRefused(own::follow, WIDGET + " is not a regular file");
  }
}
