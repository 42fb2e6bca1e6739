package io.countersign.assessment.internal.facts;

import java.util.List;

/**
 * The state of the coordinators' PostgreSQL servers; the JSON of {@code GET /v1/database}. An
 * embedded journal has no members.
 */
public record DatabaseView(List<Member> members) {
  public static final DatabaseView NONE = new DatabaseView(List.of());
  public static final String PRIMARY = "primary";
  public static final String STREAMING = "streaming";
  public static final String DETACHED = "detached";
  public static final String SILENT = "silent";

  /**
   * One server of the database's URL. Times are in seconds since 1970; 0 if unknown, or if the URL
   * verifies no certificate.
   *
   * @param detail why it is silent
   * @param position in the write-ahead log, in bytes
   * @param authorityUntil the end of its issuer in the URL's {@code sslrootcert}
   */
  public record Member(
      String address,
      String state,
      String detail,
      long position,
      long certificateUntil,
      long authorityUntil) {}
}
