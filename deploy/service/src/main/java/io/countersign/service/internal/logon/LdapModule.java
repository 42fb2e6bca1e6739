package io.countersign.service.internal.logon;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import io.countersign.deploy.tls.AnchoredTls;
import io.countersign.deploy.tls.Secrets;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;

/**
 * Checks a password by a simple bind (RFC 4513), on a connection of its own. Names enter DNs and
 * filters only as values, never as text that is parsed. Referrals are not followed.
 */
final class LdapModule implements PasswordModule {
  /** Directories answer so for a wrong password and for an unknown, locked or disabled user. */
  private static final Set<ResultCode> REFUSED =
      Set.of(
          ResultCode.INVALID_CREDENTIALS,
          ResultCode.NO_SUCH_OBJECT,
          ResultCode.INAPPROPRIATE_AUTHENTICATION,
          ResultCode.CONSTRAINT_VIOLATION,
          ResultCode.UNWILLING_TO_PERFORM);

  private final LdapSettings settings;

  LdapModule(LdapSettings settings) {
    this.settings = settings;
  }

  @Override
  public Optional<Set<String>> check(String user, char[] password) throws IOException {
    List<String> failures = new ArrayList<>();
    for (LDAPURL url : settings.urls()) {
      try (LDAPConnection connection = connect(url)) {
        return check(connection, user, new String(password));
      } catch (LDAPException | GeneralSecurityException e) {
        failures.add(url + ": " + e.getMessage());
      }
    }
    throw new IOException(String.join("; ", failures));
  }

  private Optional<Set<String>> check(LDAPConnection connection, String user, String password)
      throws LDAPException {
    boolean searches = settings.account().isPresent();
    Optional<DN> found = searches ? search(connection, user) : Optional.of(entry(user));
    // An unknown name also costs a bind, so that it takes about as long as a wrong password.
    DN dn = found.orElseGet(() -> entry(UUID.randomUUID().toString()));
    try {
      connection.bind(dn.toString(), password);
    } catch (LDAPException e) {
      if (REFUSED.contains(e.getResultCode())) {
        return Optional.empty();
      }
      throw e;
    }
    return found.isEmpty() ? Optional.empty() : Optional.of(groups(connection, dn));
  }

  private DN entry(String user) {
    return new DN(new RDN(settings.userAttribute(), user), settings.userBase());
  }

  private Optional<DN> search(LDAPConnection connection, String user) throws LDAPException {
    bindAccount(connection);
    List<SearchResultEntry> entries =
        entries(
            connection,
            settings.userBase(),
            SearchScope.SUB,
            Filter.createEqualityFilter(settings.userAttribute(), user));
    return entries.size() == 1 ? Optional.of(entries.get(0).getParsedDN()) : Optional.empty();
  }

  private Set<String> groups(LDAPConnection connection, DN user) throws LDAPException {
    Set<String> groups = new HashSet<>();
    if (settings.groupBase().isEmpty()) {
      return groups;
    }
    bindAccount(connection);
    Filter filter =
        Filter.createORFilter(
            Filter.createEqualityFilter("member", user.toString()),
            Filter.createEqualityFilter("uniqueMember", user.toString()));
    // One level only: groups of the same name in different subtrees must not count as one.
    for (SearchResultEntry group :
        entries(connection, settings.groupBase().get(), SearchScope.ONE, filter)) {
      RDN name = group.getRDN();
      if (name != null && !name.isMultiValued() && name.hasAttribute("cn")) {
        groups.add(name.getAttributeValues()[0]);
      }
    }
    return groups;
  }

  private static List<SearchResultEntry> entries(
      LDAPConnection connection, DN base, SearchScope scope, Filter filter) throws LDAPException {
    return Objects.requireNonNull(
        connection
            .search(base.toString(), scope, filter, SearchRequest.NO_ATTRIBUTES)
            .getSearchEntries());
  }

  private void bindAccount(LDAPConnection connection) throws LDAPException {
    if (settings.account().isPresent()) {
      LdapSettings.Account account = settings.account().get();
      connection.bind(account.dn().toString(), new String(Secrets.chars(account.passwordFile())));
    }
  }

  private LDAPConnection connect(LDAPURL url)
      throws LDAPException, GeneralSecurityException, IOException {
    LDAPConnectionOptions options = new LDAPConnectionOptions();
    options.setConnectTimeoutMillis((int) settings.timeout().toMillis());
    options.setResponseTimeoutMillis(settings.timeout().toMillis());
    options.setUseSynchronousMode(true);
    options.setFollowReferrals(false);
    options.setBindWithDNRequiresPassword(true);
    options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(/* allowWildcards= */ true));
    boolean ldaps = url.getScheme().equals("ldaps");
    LDAPConnection connection =
        new LDAPConnection(
            ldaps ? tls() : SocketFactory.getDefault(),
            options,
            Objects.requireNonNull(url.getHost()),
            url.getPort());
    try {
      if (!ldaps && settings.startTls()) {
        ResultCode result =
            connection.processExtendedOperation(new StartTLSExtendedRequest(tls())).getResultCode();
        if (!result.equals(ResultCode.SUCCESS)) {
          throw new LDAPException(result, "the server refused StartTLS");
        }
      }
      return connection;
    } catch (LDAPException | GeneralSecurityException e) {
      connection.close();
      throw e;
    }
  }

  private SSLSocketFactory tls() throws GeneralSecurityException, IOException {
    return AnchoredTls.client(settings.authorities()).getSocketFactory();
  }
}
