package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.internal.DocumentDigests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChecksumFormatTest {
  private static final String CONTENT = "hi\n";

  /** The hashes that b2sum prints for the content, by default and with {@code -l 256}. */
  private static final String B2 =
      "7ea59e7a000ec003846b6607dfd5f9217b681dc1a81b0789b464c3995105d930"
          + "83f7f0a86fca01a1bed27e9f9303ae58d01746e3b20443480bea56198e65bfc5";

  private static final String B2_256 =
      "de9543b2ae1b2b87434a730727db17f5ac8b8c020b84a5cb8c5fbcc1423443ba";

  @TempDir Path own;

  @BeforeEach
  void build() throws IOException {
    Files.writeString(own.resolve("a.iso"), CONTENT);
  }

  private static String hash(String function) {
    return DocumentDigests.hash(function, CONTENT.getBytes(UTF_8)).hex();
  }

  private static String filled(String list) {
    return list.replace("{256}", hash("SHA-256"))
        .replace("{UPPER}", hash("SHA-256").toUpperCase(Locale.ROOT))
        .replace("{512}", hash("SHA-512"))
        .replace("{3}", hash("SHA3-256"))
        .replace("{1}", hash("SHA-1"))
        .replace("{md5}", hash("MD5"))
        .replace("{b2}", B2)
        .replace("{b2-256}", B2_256)
        .replace("{wrong}", "ab".repeat(32))
        .replace("{n}", "\n");
  }

  private static byte[] bytes(String list) {
    return filled(list).getBytes(UTF_8);
  }

  private int follow(String name, byte[] list) throws IOException {
    return new OwnIndexes(own, Clock.systemUTC(), Optional.empty(), OwnIndexes.NONE)
        .follow(name, list, list)
        .compared();
  }

  private void requireFollowed(String name, byte[] list) throws IOException {
    assertThat(follow(name, list)).isEqualTo(1);
    Files.writeString(own.resolve("a.iso"), "another");
    assertThatThrownBy(() -> follow(name, list)).hasMessageContaining("a.iso differs");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{256}  a.iso\n",
        "{256} *a.iso",
        "{256} a.iso\n",
        "  {UPPER}\t./a.iso\r\n",
        "\ufeff{256}  a.iso\r\n\r\n",
        "\\{256}  a.iso\n",
        "Our release\n\n# {wrong}  old.iso\n{256}  a.iso\n",
        "{512}  a.iso\n",
        "{b2}  a.iso\n",
        "{md5}  a.iso\n{1}  a.iso\n{256}  a.iso\n{256}  ./a.iso\n",
        "SHA256 (a.iso) = {256}\n",
        "SHA512 (a.iso) = {512}\nMD5 (a.iso) = {md5}\n",
        "SHA2-256(a.iso)= {256}\n",
        "SHA3-256 (a.iso) = {3}\n",
        "BLAKE2b (a.iso) = {b2}\nBLAKE2b-256 (a.iso) = {b2-256}\n",
        """
        -----BEGIN PGP SIGNED MESSAGE-----
        Hash: SHA256

        # a.iso: 3 bytes
        SHA256 (a.iso) = {256}
        -----BEGIN PGP SIGNATURE-----

        iQIzBAEBCAAdFiEEEV35rvhXhT7oRF0KBydwfqFbecwFAmYfxTIACgkQBydwfqFb
        ecxJOw//XaoJG3zN01bVM63H2nFmMW/EnLzKrZqH8ZNq8CP9ycoc4q8SYcM=
        =qOyD
        -----END PGP SIGNATURE-----
        """
      })
  void followsEachFormUnderAnyName(String list) throws IOException {
    requireFollowed("notes.txt", bytes(list));
  }

  @Test
  void followsAListFromPowerShell() throws IOException {
    requireFollowed("notes.txt", filled("{UPPER}  a.iso\r\n").getBytes(UTF_16));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SHA256SUMS", "notes.txt"})
  void aMarkOfUtf16HidesNoLine(String name) {
    String hidden = filled("\n{wrong}  b.iso\n\n");
    String visible = new String(filled("{256}  a.iso\n# ").getBytes(UTF_16), ISO_8859_1);
    String prose = new String("Notes\n".getBytes(UTF_16), ISO_8859_1);
    for (String start : List.of("\u00ff\u00fe", visible, prose)) {
      assertThatThrownBy(() -> follow(name, (start + hidden).getBytes(ISO_8859_1)))
          .hasMessageContaining("begins as UTF-16, but");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a.iso.sha256, {256}",
    "a.iso.sha256sum, {256} {n}",
    "a.iso.SHA256.txt, {256}  -{n}",
    "a.iso.sha256, SHA2-256(stdin)= {256}",
    "a.iso.sha512, {512}{n}",
    "a.iso.b2, {b2}{n}",
    "other.sha256, {256}  a.iso"
  })
  void followsTheChecksumOfOneFile(String name, String list) throws IOException {
    requireFollowed(name, bytes(list));
  }

  @Test
  void namesBeginAtTheListsDirectory() throws IOException {
    Files.writeString(Files.createDirectory(own.resolve("v1")).resolve("b (1) = x.iso"), CONTENT);
    assertThat(follow("v1/SUMS", bytes("SHA256 (b (1) = x.iso) = {256}"))).isEqualTo(1);
  }

  @Test
  void resolvesEscapesOnlyAfterALeadingBackslash() {
    assertThat(ChecksumLine.parse(filled("\\{256}  a\\\\n\\nb")).map(ChecksumLine::name))
        .contains("a\\n\nb");
    assertThat(ChecksumLine.parse(filled("{256}  a\\nb")).map(ChecksumLine::name))
        .contains("a\\nb");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {md5}  a.iso | a.iso has no strong hash
          SHA1 (a.iso) = {1} | a.iso has no strong hash
          {256}  a.iso{n}{1}  b.iso | b.iso has no strong hash
          {256}  a.iso{n}0123456789abcdef0123456789abcdef  a.iso | a.iso differs
          {256}  a.iso{n}{256}  b.iso | b.iso, and you have no copy
          {256}  a.iso{n}{wrong}  ./a.iso | two checksums for a.iso
          {256}  ../a.iso | ../a.iso leaves
          {256}  a.iso {n} | a space after 'a.iso'
          {256}  /a.iso | /a.iso leaves
          \\{256}  a\\nb | a<U+000A>b
          {256} a.iso{n}{256}  a.iso | one space before some names
          {256}  a.iso{n}- {wrong}  b.iso | line 2
          {256}  a.iso{n}b.iso: {wrong} | line 2
          {256}  a.iso{n}SM3 (b.iso) = {wrong} | line 2
          {256}  a.iso{n}SHA512 (a.iso) = {256} | line 2
          {256}  a.iso{n}SHA256 (b) = mOpuTyFvL7S2n/+bOkSELDhobKaF8/VdxIxdP7EQe+Q= | line 2
          {256}  a.iso{n}mOpuTyFvL7S2n/+bOkSELDhobKaF8/VdxIxdP7EQe+Q=  b | line 2
          {256} | without a file's name
          """)
  void refuses(String list, String why) {
    assertThatThrownBy(() -> follow("SHA256SUMS", bytes(list)))
        .isInstanceOf(IndexException.class)
        .hasMessageContaining(why);
  }

  @Test
  void paddingOrBinaryJunkHidesNoListWithAUsualName() throws IOException {
    assertThat(follow("SHA256SUMS", bytes("\0\n{256}  a.iso"))).isEqualTo(1);
    requireFollowed(
        "w_1.0_checksums.txt", bytes("#\n".repeat(IndexCheck.HEAD_BYTES) + "{256}  a.iso"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{256}\n",
        "Changes\n{1} Fix the build\n",
        "The image is sha256:{256}\n",
        "Format: 3.0 (quilt)\nChecksums-Sha256:\n {256} 3 a.tar.gz\n",
        "a.tar\0\0\0\n{256}  a.iso\n"
      })
  void otherFilesAreNoLists(String text) {
    assertThat(OwnIndexes.isIndex("file", bytes(text))).isFalse();
  }

  @Test
  void anEntryIsUnchangedInAnotherFormOfLine() {
    assertThat(key("{256}  ./a.iso"))
        .isEqualTo(key("SHA256 (a.iso) = {UPPER}"))
        .isNotEqualTo(key("{wrong}  a.iso"));
  }

  private static IndexedFile.Key key(String list) {
    IndexFiles none =
        path -> {
          throw new AssertionError("a list is read without its files");
        };
    return new ChecksumFormat().read("SUMS", bytes(list), none).files().getFirst().key();
  }
}
