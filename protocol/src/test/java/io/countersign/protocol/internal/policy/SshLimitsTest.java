package io.countersign.protocol.internal.policy;

import static io.countersign.protocol.testing.TestLimits.limits;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The users, hosts and extensions that a key with limits may certify. */
class SshLimitsTest {
  private static final PublicKey OWN = Ed25519Keys.of(Point.BASE.encode());
  private static final Octets KEY = Octets.of(SshEncoding.key(OWN));

  private static String verdict(String terms, boolean host, String principal) {
    Map<String, String> extensions = Map.of("db/role@a.org", "reader");
    SshCertificate certificate =
        new SshCertificate(
            KEY, KEY, 1, host, "", List.of(principal), 1, 2, Map.of(), extensions, KEY);
    try {
      SshLimits.require(limits(terms), OWN, Octets.of(certificate.encode()), Optional.empty());
      return "allowed";
    } catch (Breach e) {
      return String.valueOf(e.getMessage());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -ssh-user:root            | false | corp\\desk    | allowed
          -ssh-user:root            | false | Ada Lovelace  | allowed
          -ssh-user:root            | false | team:db/josé  | allowed
          -ssh-user:root            | false | ROOT          | is excluded
          -ssh-user:root            | false | \uff52oot     | is excluded
          -ssh-user:root            | false | ro\u200bot    | invisible
          -ssh-user:root            | false | r*            | wildcard
          -ssh-user:josé            | false | JOSE\u0301    | is excluded
          -ssh-user:corp\\admin     | false | CORP\\Admin   | ssh-user:CORP\\Admin is excluded
          +ssh-user:corp\\desk      | false | corp\\desk    | allowed
          +ssh-user:corp\\desk      | false | corp/desk     | not permitted
          +ssh-user:josé            | false | josè          | not permitted
          -ssh-option:db/role@a.org | false | ada           | is excluded
          -ssh-user:root            | true  | compute.1234  | allowed
          -ssh-user:root            | true  | *.a.org       | wildcard
          +dns:a.org                | true  | db.a.org.     | allowed
          -dns:a.org                | true  | db.a.org.     | is excluded
          -ip:10.0.0.0/8            | true  | 10.0.0.1.     | cannot be compared
          """)
  void principals(String terms, boolean host, String principal, String expected) {
    assertThat(verdict(terms, host, principal)).contains(expected);
  }

  @Test
  void aRuleIsStoredAsRelease030ReadsItAndShownAsItWasTyped() {
    AccessPolicy.Limits limits = limits("+ssh-user:corp\\josé$ +ssh-user:$\\ +ssh-user:ada");

    assertThat(limits.permitted()).allMatch(rule -> rule.matches("ssh-user:[\\w.@+$-]{1,255}"));
    assertThat(LimitTerms.problem(limits, List.of("ssh"))).isEmpty();
    assertThat(LimitText.described(limits))
        .containsEntry("permit", "ssh-user:corp\\josé$, ssh-user:$\\, ssh-user:ada");
  }

  @Test
  void oneRuleIsNeverShownAsAnother() {
    for (String rule : List.of("ssh-user:a$$002cb", "ssh-user:$$0072oot", "ssh-user:a$$200b")) {
      assertThat(LimitText.described(limits("-" + rule))).containsEntry("exclude", rule);
    }
  }
}
