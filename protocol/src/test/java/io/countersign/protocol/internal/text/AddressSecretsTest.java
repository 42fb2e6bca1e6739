package io.countersign.protocol.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressSecretsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://ada:pw@a.test/x                        | https://...@a.test/x
          https://TOKEN@a.test                           | https://...@a.test
          HTTP://ada@b.test:p@s/s#?@a.test:80/x          | HTTP://...@a.test:80/x
          https://ada:123@a.test                         | https://...@a.test
          ssh://ada:pw@a.test                            | ssh://...@a.test
          /home/ada/https:/ada:pw@a.test/x               | /home/ada/https:/...@a.test/x
          jdbc:postgresql://ada:pw@db/x                  | jdbc:postgresql://...@db/x
          jdbc:postgresql://db/x?password=p.w&ssl=true   | jdbc:postgresql://db/x?password=...&ssl=true
          jdbc:postgresql:x?user=ada&sslpassword=pw      | jdbc:postgresql:x?user=ada&sslpassword=...
          https://a.test/x?id=5&X-Amz-Signature=ab       | https://a.test/x?id=5&X-Amz-Signature=...
          """)
  void aSecretIsHiddenAndTheRestStays(String address, String shown) {
    String sentence = "cannot reach (%s): try again";

    assertThat(Causes.of(new IOException(sentence.formatted(address))))
        .isEqualTo(sentence.formatted(shown));
    assertThat(AddressSecrets.hide(shown)).isEqualTo(shown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://a.test:8443/people/ada@example.org?id=5",
        "https://[::1]:8443/@ada",
        "jdbc:postgresql://a:5432,b:5432/x?user=ada@server",
        "ssh://git@a.test:22/acme/app.git",
        "git@a.test:acme/app.git",
        "a.test:443"
      })
  void anAddressWithoutASecretStays(String address) {
    assertThat(AddressSecrets.hasLogin(address)).isFalse();
    assertThat(AddressSecrets.hide(address + " for ldap:ada@example.org"))
        .isEqualTo(address + " for ldap:ada@example.org");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ada:pw@a.test:443", "one=ada:p/w@a.test", "https://ada:p w@a.test"})
  void aLoginIsFoundWithOrWithoutAScheme(String address) {
    assertThat(AddressSecrets.hasLogin(address)).isTrue();
  }

  @Test
  void onlyTheHostOfAMistypedArgumentIsShown() {
    List<String> typed = List.of("--url=https://ada:12/ 3@a.test/TOKEN", "ada:pw@b.test:1", "c:1");

    assertThat(AddressSecrets.hide("unknown: " + typed, typed))
        .isEqualTo("unknown: [--url=https://...@a.test/..., ...@b.test:1, c:1]");
  }
}
