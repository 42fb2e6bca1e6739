package io.countersign.protocol.evidence.internal.limits;

import static io.countersign.protocol.testing.TestLimits.limits;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AccessPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how a key's limits on file formats are read, validated and compared. */
class FileLimitsTest {
  private static final String FINGERPRINT = "AB".repeat(20);

  @Test
  void onlyAKnownNumberIsAGroup() {
    int last = FormatGroup.values().length;
    assertThat(groupNumbered(0)).isEmpty();
    assertThat(groupNumbered(1)).contains(FormatGroup.OPENPGP);
    assertThat(groupNumbered(last)).contains(FormatGroup.RAW);
    assertThat(groupNumbered(last + 1)).isEmpty();
  }

  @Test
  void cmsWithoutAttributesIsARawSignature() {
    Map<String, String> none = Map.of("attributes", "none");
    assertThat(FormatGroup.of("cms", none)).contains(FormatGroup.RAW);
    assertThat(FormatGroup.of("cms", Map.of())).contains(FormatGroup.CMS);
    assertThat(FormatGroup.of("jar", none)).contains(FormatGroup.CMS);
    assertThat(FormatGroup.of("future", Map.of())).isEmpty();
  }

  @Test
  void limitsForFilesAreToldFromThoseForCertificates() {
    assertThat(List.of("format=cms", "compare=always", "+namespace:git", "-namespace:git"))
        .allMatch(terms -> FileLimits.areIn(limits(terms)));
    assertThat(FileLimits.areIn(limits("+dns:a.org max-lifetime=1d"))).isFalse();
  }

  @Test
  void aRulePermitsOnlyItsOwnValue() {
    assertThat(permits("format=sshsig", "namespace", "deb")).isTrue();
    assertThat(permits("format=sshsig +namespace:git", "namespace", "git")).isTrue();
    assertThat(permits("format=sshsig +namespace:git", "namespace", "deb")).isFalse();
    String pinned = "format=openpgp +fingerprint:" + "ab".repeat(20);
    assertThat(permits(pinned, "fingerprint", FINGERPRINT)).isTrue();
    assertThat(permits(pinned, "namespace", FINGERPRINT)).isFalse();
  }

  @Test
  void thePurposesMustSuitTheFormat() {
    assertThat(problem("format=cms", "cms", "csr")).isEmpty();
    assertThat(problem("format=cms", "document")).isEmpty();
    assertThat(problem("format=cms", "jws")).contains("use two keys");
    assertThat(problem("format=cms", "document", "x509")).contains("use two keys");
  }

  @Test
  void theOtherLimitsMustSuitTheFormat() {
    assertThat(
            List.of(
                "format=sshsig +namespace:git",
                "format=openpgp compare=optional +fingerprint:" + FINGERPRINT))
        .allMatch(terms -> problem(terms, "document").isEmpty());
    assertThat(
            List.of(
                "format=sshsig +namespace:a*",
                "format=openpgp +namespace:git",
                "format=sshsig +fingerprint:" + FINGERPRINT))
        .allMatch(terms -> problem(terms, "document").contains("takes no rule"));
    assertThat(problem("format=sshsig -namespace:git", "document"))
        .contains("only the limits compare and permit");
  }

  @Test
  void eachRelaxationIsNamed() {
    String git = "format=sshsig +namespace:git";
    assertThat(relaxed("", git)).isEmpty();
    assertThat(relaxed(git, git)).isEmpty();
    assertThat(relaxed("format=sshsig", git)).isEmpty();
    assertThat(relaxed(git, "")).containsExactly("it signs any format instead of sshsig");
    assertThat(relaxed(git, "format=raw")).containsExactly("it signs raw instead of sshsig");
    assertThat(relaxed(git + " compare=always", git + " +namespace:deb"))
        .containsExactly(
            "its approvers must compare fewer files", "more is permitted than namespace:git");
  }

  private static Optional<FormatGroup> groupNumbered(int number) {
    return FileLimits.of(
            new AccessPolicy.Limits("main", List.of(), List.of(), Map.of("format", number)))
        .map(FileLimits::group);
  }

  private static boolean permits(String terms, String parameter, String value) {
    return FileLimits.of(limits(terms)).orElseThrow().permits(Map.of(parameter, value));
  }

  private static String problem(String terms, String... purposes) {
    return LimitTerms.problem(limits(terms), List.of(purposes)).orElse("");
  }

  private static List<String> relaxed(String before, String after) {
    return FileLimits.relaxed(limits(before), limits(after));
  }
}
