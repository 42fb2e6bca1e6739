package io.countersign.deploy.cli;

/** Exit codes of the command line. Scripts rely on the numbers, which never change. */
public enum ExitCode {
  /// Done.
  DONE(0),
  /// A usage error, or a problem on this machine.
  LOCAL(1),
  /// The other side failed, is unreachable, or has no such request.
  REMOTE(2),
  /// The request was refused or cancelled, or has expired.
  REFUSED(3),
  /// The request is still pending at the end of the wait. Its id is printed.
  PENDING(4),
  /// The request stays open, but cannot succeed at present, for example with too few devices.
  CANNOT_SUCCEED(5),
  /// An integrity check failed: something is altered, forged or not what was asked for, or an input
  /// changed while its request was pending.
  INTEGRITY(6),
  /// From `verify` and `request combine`: the signature is not valid for this document.
  BAD_SIGNATURE(10),
  /// From `verify` and `request combine`: the signature was made with another key.
  WRONG_KEY(11),
  /// From `verify` and `request combine`: the evidence is incomplete, or has too few approvals.
  INCOMPLETE(12),
  /// From `verify` and `request combine`: a party, key, request or approval had expired or was
  /// revoked at the time of signing. An OpenPGP key is judged as it is now.
  OVER(13),
  /// From `verify`: signature and evidence are good, but do not meet a demand of `--require`.
  UNMET(14);

  private final int code;

  ExitCode(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }
}
