package io.countersign.protocol.guard;

/** Thrown if a heartbeat or satellite datagram is rejected (I8). */
public final class BeatRefused extends Exception {
  private static final long serialVersionUID = 1L;

  private final String check;

  /**
   * @param check see {@link #check}
   */
  public BeatRefused(String check, String detail) {
    super(check + ": " + detail);
    this.check = check;
  }

  /**
   * Returns the failed check. For heartbeats: {@code beat:form}, {@code beat:source}, {@code
   * beat:revoked}, {@code beat:seal}, {@code beat:signature}, {@code beat:sequence}, {@code
   * beat:kind}, {@code beat:unasked}, {@code beat:epoch}, {@code beat:software}, {@code
   * beat:replay} or {@code beat:time}. For satellites: {@code satellite:form}, {@code
   * satellite:source}, {@code satellite:revoked}, {@code satellite:seal}, {@code
   * satellite:signature}, {@code satellite:nonce} or {@code satellite:replay}.
   */
  public String check() {
    return check;
  }
}
