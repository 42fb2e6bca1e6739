package io.countersign.service.internal.logon;

import io.countersign.service.internal.ServiceException;
import java.time.Duration;

/** The errors of logon. None tells a stranger whether a name exists. */
final class Failures {
  private Failures() {}

  static ServiceException malformed() {
    return ServiceException.badRequest(
        "send {\"name\": \"PREFIX:NAME\", \"password\": \"...\"}, {\"name\": \"oidc:NAME\", \"token\": \"...\"}, or {} with a client certificate");
  }

  static ServiceException wrongPassword() {
    return new ServiceException(
        401,
        "logon-failed",
        "the name or the password is wrong: check both, and the name's prefix, as in ldap:billing");
  }

  static ServiceException wrongCertificate() {
    return new ServiceException(
        401,
        "logon-failed",
        "no valid client certificate was presented: use one that the service trusts, or send a"
            + " name and a password");
  }

  /** Names the cause only for checks that follow that of the signature, or need no policy. */
  static ServiceException wrongIdToken(String check) {
    return new ServiceException(
        401,
        "logon-failed",
        switch (check) {
          case "oidc:token" -> "this is no RS256 ID token with iat and exp: check the token's file";
          case "oidc:audience" ->
              "the token must have the workload's audience and no other: request it for the audience in the policy";
          case "oidc:claim" ->
              "the token lacks a claim of the workload: compare it with the policy";
          case "oidc:expired" -> "the token has expired: get a new one";
          case "oidc:not-yet" -> "the token is not valid yet: check the clocks";
          default ->
              "the name is wrong, or no key of its issuer signed the token: if the issuer has new keys, add them to the policy";
        });
  }

  static ServiceException unapprovedModule(String prefix) {
    return new ServiceException(
        503,
        "logon-unavailable",
        "the policy does not approve the settings of logon module "
            + prefix
            + ": its operator sees them with 'countersign service status'");
  }

  static ServiceException throttled(Duration delay) {
    return new ServiceException(
        429,
        "throttled",
        "too many logons failed: try again in " + delay.plusMillis(999).toSeconds() + " s");
  }

  static ServiceException unavailable(String cause) {
    return new ServiceException(503, "logon-unavailable", cause + ": try again later");
  }

  static ServiceException brokenModule(String prefix) {
    return new ServiceException(
        503,
        "logon-unavailable",
        "logon module " + prefix + " failed, as the service's log explains: tell its operator");
  }

  static ServiceException invalidToken(String cause) {
    return new ServiceException(401, "token-invalid", cause + ": log on again");
  }

  static ServiceException expiredToken() {
    return new ServiceException(401, "token-expired", "the token has expired: log on again");
  }

  static ServiceException wrongProof() {
    return new ServiceException(
        401,
        "proof-invalid",
        "the header Countersign-Proof is missing, wrong or was used before: send a new one");
  }

  static ServiceException notRenewable(String detail) {
    return new ServiceException(409, "not-renewable", detail);
  }
}
