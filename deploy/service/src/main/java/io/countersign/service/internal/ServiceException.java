package io.countersign.service.internal;

/**
 * Ends a call with a problem document. The caller sees the message, so it holds no data, key or
 * credential.
 */
public final class ServiceException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;
  private final String code;

  /**
   * @param status the HTTP status
   * @param code a stable name for programs, such as {@code denied}
   * @param detail the cause and the next step
   */
  public ServiceException(int status, String code, String detail) {
    super(detail, null, false, false);
    this.status = status;
    this.code = code;
  }

  public static ServiceException badRequest(String detail) {
    return new ServiceException(400, "bad-request", detail);
  }

  public static ServiceException denied(String detail) {
    return new ServiceException(403, "denied", detail);
  }

  public static ServiceException tooLarge(String detail) {
    return new ServiceException(413, "too-large", detail);
  }

  /** Returns this failure as that of a batch's item, counted from 0. */
  public ServiceException inItem(int index) {
    return new ServiceException(status, code, "items[" + index + "]: " + detail());
  }

  public int status() {
    return status;
  }

  public String code() {
    return code;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }
}
