package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.PASSWORD;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static io.countersign.service.internal.logon.Fixtures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.Attribute;
import io.countersign.service.internal.policy.Caller;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LdapLogonIT {
  private static final Caller BILLING = new Caller("ldap:billing", Set.of("ldap:senders"), 1);
  private static final List<String> BINDS = new CopyOnWriteArrayList<>();

  @TempDir static Path folder;
  private static InMemoryDirectoryServer server;

  @BeforeAll
  static void start() throws Exception {
    TestCa ca = new TestCa();
    Fixtures.write(folder.resolve("ca.pem"), ca.pem());
    Fixtures.write(folder.resolve("password"), "reader's password\r\n");
    InetAddress loopback = PEER.address();
    InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("dc=org");
    config.setSchema(null);
    config.addAdditionalBindCredentials("cn=reader", "reader's password");
    config.setListenerConfigs(
        InMemoryListenerConfig.createLDAPConfig("plain", loopback, 0, null),
        InMemoryListenerConfig.createLDAPSConfig(
            "tls", loopback, 0, ca.server("localhost").getServerSocketFactory(), null),
        InMemoryListenerConfig.createLDAPSConfig(
            "misnamed", loopback, 0, ca.server("other.example").getServerSocketFactory(), null));
    config.addInMemoryOperationInterceptor(
        new InMemoryOperationInterceptor() {
          @Override
          public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest bind) {
            BINDS.add(bind.getRequest().getBindDN());
          }
        });
    server = new InMemoryDirectoryServer(config);
    server.add("dc=org", new Attribute("objectClass", "domain"));
    server.add(
        "uid=billing,dc=org",
        new Attribute("uid", "billing"),
        new Attribute("mail", "b@example.org", "shared"),
        new Attribute("userPassword", PASSWORD));
    server.add(
        "uid=twin,dc=org",
        new Attribute("mail", "shared"),
        new Attribute("userPassword", PASSWORD));
    server.add("cn=Senders,dc=org", new Attribute("member", "uid=billing,dc=org"));
    server.add("cn=others,dc=org", new Attribute("member", "uid=twin,dc=org"));
    server.startListening();
  }

  @AfterAll
  static void stop() {
    server.shutDown(true);
  }

  private static Authenticator ldap(String scheme, String listener, String more) {
    BINDS.clear();
    return Fixtures.authenticator(
        folder,
        """
        ldap { urls = ["%s://localhost:%d"], user-base = "dc=org", group-base = "dc=org", timeout = 30 s, %s }
        """
            .formatted(scheme, server.getListenPort(listener), more));
  }

  private static Caller logOn(Authenticator ldap, String user) {
    return ldap.byPassword(PEER, "ldap:" + user, PASSWORD.toCharArray());
  }

  @Test
  void bindsOverTlsAndReadsTheGroups() {
    Authenticator ldap = ldap("ldaps", "tls", "ca-file = ca.pem");

    assertThat(logOn(ldap, "Billing")).isEqualTo(BILLING);
    assertFails("logon-failed", () -> ldap.byPassword(PEER, "ldap:billing", new char[] {'x'}));
  }

  @Test
  void anAccountFindsExactlyOneEntry() {
    Authenticator ldap =
        ldap(
            "ldap",
            "plain",
            "start-tls = false, user-attribute = mail, bind-dn = \"cn=reader\", bind-password-file = password");

    assertThat(logOn(ldap, "b@example.org").groups()).isEqualTo(BILLING.groups());
    assertFails("logon-failed", () -> logOn(ldap, "shared"));
    assertFails("logon-failed", () -> logOn(ldap, "nobody"));
  }

  @Test
  void emptyPasswordsAndInjectedNamesNeverReachTheServer() {
    Authenticator ldap = ldap("ldap", "plain", "start-tls = false");

    assertFails("logon-failed", () -> ldap.byPassword(PEER, "ldap:billing", new char[0]));
    assertFails("logon-failed", () -> ldap.byPassword(PEER, "ldap:billing", new char[1]));
    for (String user : List.of("*", "billing)(uid=*", "billing,dc=org", "")) {
      assertFails("logon-failed", () -> logOn(ldap, user));
    }
    assertThat(BINDS).isEmpty();
  }

  @Test
  void noPasswordGoesToAServerWithoutTlsOrWithAnotherName() {
    assertFails(
        "logon-unavailable", () -> logOn(ldap("ldap", "plain", "ca-file = ca.pem"), "billing"));
    assertThat(BINDS).isEmpty();
    assertFails(
        "logon-unavailable", () -> logOn(ldap("ldaps", "misnamed", "ca-file = ca.pem"), "billing"));
    assertThat(BINDS).isEmpty();
    assertThatThrownBy(() ->
            Fixtures.config(
                folder,
                "ldap { urls = [\"ldap://127.0.0.1.example\"], start-tls = false, user-base = \"dc=org\" }"))
        .hasMessageContaining("in clear");
  }
}
