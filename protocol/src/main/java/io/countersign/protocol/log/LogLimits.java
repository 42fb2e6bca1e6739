package io.countersign.protocol.log;

/** Size limits of a log, checked both when an entry is created and when a log is read (I8). */
public final class LogLimits {
  /** The format version in the genesis entry. Logs of other versions are rejected. */
  public static final int FORMAT = 1;

  /** Maximum length of a string in a body, in UTF-16 units. */
  public static final int TEXT_CHARS = 64 * 1024;

  /** Maximum number of fields in a body. */
  public static final int FIELDS = 64;

  /** Maximum number of strings in one list. */
  public static final int LIST_ITEMS = 256;

  /** Maximum size of an encoded body, in bytes. */
  public static final int BODY_OCTETS = 128 * 1024;

  /** Maximum size of a line (body and header fields, without the line feed), in bytes. */
  public static final int LINE_OCTETS = BODY_OCTETS + 512;

  /** Maximum number of entries in a batch, excluding its seal. */
  public static final int BATCH_RECORDS = 1024;

  /** Maximum size of a batch with its seal, in bytes. Recovery holds one batch in memory. */
  public static final int BATCH_OCTETS = 4 * 1024 * 1024;

  /** Default segment size at which a new segment is started, in bytes. */
  public static final long SEGMENT_OCTETS = 8L * 1024 * 1024;

  private LogLimits() {}
}
