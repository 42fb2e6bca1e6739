package io.countersign.agent.internal.console;

import java.util.List;

/** The JSON bodies of the key store's calls and answers. Most hold a token, so never log them. */
final class Calls {
  private Calls() {}

  /** A call that the current key has signed. */
  interface Signed {
    String session();

    String signature();

    /** Returns the lines that the signature covers after the session. */
    List<String> lines();
  }

  record Factor(String kind, String response) {
    static final String TOTP = "totp";
    static final String PASSKEY = "passkey";

    Factor {
      if (!kind.equals(TOTP) && !kind.equals(PASSKEY)) {
        throw new IllegalArgumentException("a factor is of kind totp or passkey");
      }
    }

    boolean isTotp() {
      return kind.equals(TOTP);
    }
  }

  record ByInvitation(String invitation) {}

  record ByToken(String token) {}

  record ByName(String name) {}

  record BySession(String session) {}

  record Enrol(String invitation, String enrolment, String wrapped, Factor factor) {}

  record Attempt(String name, String challenge, Factor factor) {}

  record Records(String token, long from) {}

  record Overview(String session, String target) {}

  record Proof(String session, String signature) implements Signed {
    @Override
    public List<String> lines() {
      return List.of();
    }
  }

  record NewPassPhrase(String session, String bundle, String signature) implements Signed {
    @Override
    public List<String> lines() {
      return List.of(bundle);
    }
  }

  record NewKeyPair(String session, String enrolment, String bundle, String signature)
      implements Signed {
    @Override
    public List<String> lines() {
      return List.of(enrolment, bundle);
    }
  }

  record NewFactor(String session, Factor factor, boolean replace, String signature)
      implements Signed {
    @Override
    public List<String> lines() {
      return List.of(factor.kind(), factor.response(), Boolean.toString(replace));
    }
  }

  record Invited(String name, String device, boolean viewer, long expires, String servedBy) {}

  record Offer(String totpSecret, String totpUri, String challenge, String rpId, String userId) {}

  record Challenge(String challenge, String rpId, List<String> credentials) {}

  record SignedIn(String session, String bundle) {}

  record Summary(
      String name,
      String device,
      String state,
      String enrolment,
      String nextEnrolment,
      boolean totp,
      List<String> passkeys) {}

  record Chain(List<String> records, long latest) {}
}
