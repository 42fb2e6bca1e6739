package io.countersign.protocol.internal.link;

import java.util.Optional;
import java.util.stream.Stream;

/** The key exchanges besides JOSE, and what each one guarantees. */
public enum Suite {
  MESSAGE_RECOVERY("message-recovery"),
  BROADCAST("broadcast"),
  BROADCAST_DH("broadcast-dh"),
  ANONYMOUS_RSA("anonymous-rsa"),
  ANONYMOUS_DH("anonymous-dh"),
  NEEDHAM_SCHROEDER_LOWE("needham-schroeder-lowe"),
  X509_TWO_WAY("x509-two-way"),
  AUTHENTICATED_DH("authenticated-dh");

  private final String id;

  Suite(String id) {
    this.id = id;
  }

  public static Optional<Suite> byId(String id) {
    return Stream.of(values()).filter(suite -> suite.id.equals(id)).findFirst();
  }

  /** Returns the name in policies, options and messages. */
  public String id() {
    return id;
  }

  /** Returns true if the terminal shows no certificate, so that anyone can get the delivery. */
  public boolean anonymous() {
    return switch (this) {
      case BROADCAST, BROADCAST_DH, ANONYMOUS_RSA, ANONYMOUS_DH -> true;
      case MESSAGE_RECOVERY, NEEDHAM_SCHROEDER_LOWE, X509_TWO_WAY, AUTHENTICATED_DH -> false;
    };
  }

  /** Returns true if only the holder of the pinned keys can have written the delivery. */
  public boolean authenticatesServer() {
    return this != ANONYMOUS_DH;
  }

  /** Returns true if an eavesdropper cannot learn the session key. */
  public boolean secret() {
    return this != BROADCAST;
  }

  /** Returns true if a MAC under {@link Session#ticketKey} can only come from the service. */
  public boolean allowsTicket() {
    return authenticatesServer() && secret();
  }

  Mechanism mechanism() {
    return switch (this) {
      case MESSAGE_RECOVERY -> new MessageRecovery();
      case BROADCAST -> new Broadcast();
      case BROADCAST_DH, ANONYMOUS_DH -> new AnonymousDiffieHellman(authenticatesServer());
      case ANONYMOUS_RSA -> new AnonymousRsa();
      case NEEDHAM_SCHROEDER_LOWE -> new NeedhamSchroederLowe();
      case X509_TWO_WAY -> new TwoWay(KeyPart::random);
      case AUTHENTICATED_DH -> new TwoWay(KeyPart::diffieHellman);
    };
  }
}
