package io.countersign.protocol.internal.link;

/** A message of the link that was not accepted. The text is safe to send in clear. */
public final class LinkException extends RuntimeException {
  /** The check that fails while the service cannot remember another request. */
  public static final String BUSY = "link:busy";

  private static final long serialVersionUID = 1L;

  private final String check;

  public LinkException(String check, String message) {
    super(message);
    this.check = check;
  }

  static LinkException malformed() {
    return new LinkException(
        "link:form",
        "the message is damaged, or belongs to another suite, product or step; fetch again");
  }

  static LinkException badSignature() {
    return new LinkException(
        "link:signature",
        "the message's signature does not verify: it was changed, answers another request, or"
            + " comes from another key; check the trust file and the terminal's key");
  }

  static LinkException undecryptable() {
    return new LinkException(
        "link:decryption",
        "the message cannot be decrypted: it was changed, answers another request, or is for"
            + " another key; check the trust file and the terminal's key");
  }

  /** Returns the failed check, such as {@code link:time}. */
  public String check() {
    return check;
  }
}
