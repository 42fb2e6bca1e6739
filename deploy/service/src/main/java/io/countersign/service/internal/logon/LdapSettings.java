package io.countersign.service.internal.logon;

import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.config.internal.Section;
import io.countersign.service.internal.policy.DualControl;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The block {@code logon.ldap}.
 *
 * @param authorities the CAs of the servers; if empty, those of the Java runtime
 * @param account searches for users and groups. Without it, a user's entry is directly below {@code
 *     userBase}, and the user searches for their own groups.
 */
record LdapSettings(
    List<LDAPURL> urls,
    boolean startTls,
    List<X509Certificate> authorities,
    DN userBase,
    String userAttribute,
    Optional<DN> groupBase,
    Optional<Account> account,
    Duration timeout) {
  private static final Pattern LOOPBACK = Pattern.compile("localhost|::1|127(\\.\\d{1,3}){3}");

  record Account(DN dn, Path passwordFile) {}

  static LdapSettings read(Section ldap, ProblemList problems) {
    boolean startTls = ldap.flag("start-tls", true);
    List<LDAPURL> urls = new ArrayList<>();
    for (String text : ldap.texts("urls")) {
      url(text, startTls, problems).ifPresent(urls::add);
    }
    if (urls.isEmpty()) {
      problems.add("logon.ldap.urls names no usable server: add one");
    }
    String attribute = ldap.text("user-attribute", "uid");
    if (!Attribute.nameIsValid(attribute, /* allowOptions= */ false)) {
      problems.add("logon.ldap.user-attribute must name an attribute, such as sAMAccountName");
    }
    return new LdapSettings(
        List.copyOf(urls),
        startTls,
        ldap.has("ca-file") ? LogonConfig.authorities(ldap, problems) : List.of(),
        dn(ldap, "user-base", problems),
        attribute,
        ldap.has("group-base") ? Optional.of(dn(ldap, "group-base", problems)) : Optional.empty(),
        ldap.has("bind-dn")
            ? Optional.of(
                new Account(
                    dn(ldap, "bind-dn", problems),
                    LogonConfig.secret(ldap, "bind-password-file", problems)))
            : Optional.empty(),
        LogonConfig.timeout(ldap));
  }

  String entry() {
    return DualControl.entry(
        "ldap " + urls + " " + userBase,
        authorities,
        String.valueOf(startTls),
        userAttribute,
        groupBase.map(DN::toString).orElse(""),
        account.map(one -> one.dn().toString()).orElse(""));
  }

  private static Optional<LDAPURL> url(String text, boolean startTls, ProblemList problems) {
    try {
      LDAPURL url = new LDAPURL(text);
      if (url.hostProvided() && !url.baseDNProvided() && !url.getScheme().equals("ldapi")) {
        if (url.getScheme().equals("ldap")
            && !startTls
            && !LOOPBACK.matcher(url.getHost()).matches()) {
          problems.add(
              "logon.ldap.urls: passwords would go to %s in clear: use ldaps:// or start-tls"
                  .formatted(text));
        }
        return Optional.of(url);
      }
      problems.add("logon.ldap.urls: write " + text + " as ldaps://HOST:PORT or ldap://HOST:PORT");
    } catch (LDAPException e) {
      problems.add("logon.ldap.urls: " + e.getMessage());
    }
    return Optional.empty();
  }

  private static DN dn(Section ldap, String key, ProblemList problems) {
    try {
      return new DN(ldap.text(key));
    } catch (LDAPException e) {
      problems.add("logon.ldap." + key + " must be a DN, such as \"ou=apps,dc=example,dc=org\"");
      return DN.NULL_DN;
    }
  }
}
