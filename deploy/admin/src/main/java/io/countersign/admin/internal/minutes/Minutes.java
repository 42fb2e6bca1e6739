package io.countersign.admin.internal.minutes;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import io.countersign.admin.internal.incidents.devicelog.Trust;
import io.countersign.protocol.internal.node.LogExcerpt;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying minutes: a folder that proves offline what some keys signed in a period,
 * and who approved. This record is also the result's JSON form. Times are Unix seconds.
 *
 * @param fingerprint the ring's: the SHA-256 of record 0
 * @param vouchedKey names the key whose public half the verifier trusted in place of the ring's
 *     fingerprint, or is empty. Such a key proves its own signatures, but not the ring
 * @param requester the one whose requests alone are covered, or empty for all
 * @param until absent for a period without an end
 * @param meeting lists who was present, and is absent from an auditor's minutes. Only the signature
 *     of one laptop vouches for it and for {@code publish}
 * @param publish the SHA-256 of each file to publish, by path
 * @param entries oldest first
 * @param complete true if the devices' logs prove that the entries lack no signature up to {@code
 *     completeUntil}, which is the end of a period that has one
 * @param completeUntil 0 if they prove that for no part of the period
 * @param trusts the devices that must be honest for that proof
 * @param logs one line for each device
 * @param lacks the reasons why the minutes do not prove all that they should
 * @param faults the signs that something in them is false
 */
public record Minutes(
    String ring,
    String fingerprint,
    String vouchedKey,
    List<String> keys,
    String requester,
    long since,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long until,
    @JsonInclude(JsonInclude.Include.NON_NULL) MinutesIndex.@Nullable Attendance meeting,
    Map<String, String> publish,
    List<Entry> entries,
    boolean complete,
    long completeUntil,
    List<Trust> trusts,
    List<String> logs,
    List<String> lacks,
    List<String> faults) {
  /** The strength of the proof of an entry. */
  public enum Proof {
    /** Evidence proves the approvals and the signature. */
    SIGNED,
    /** Evidence proves the approvals, and the signature is left out. */
    APPROVED,
    /** There is no evidence, but enough devices may have used their shares. */
    LOGGED,
    /** There is no evidence, and too few devices used their shares. */
    UNFINISHED;

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One request.
   *
   * @param request describes the request. The requester stated its name and the hash of its file,
   *     and neither is verified
   * @param meaning for a signature over an OpenPGP key, what the signed bytes say, if the evidence
   *     has them; otherwise empty
   * @param devices those that used their shares
   */
  public record Entry(
      LogExcerpt.Request request,
      long time,
      Proof proof,
      String meaning,
      List<String> approvers,
      List<String> devices) {}

  /**
   * Returns the same minutes for a verifier who trusts only one of the ring's keys. They must come
   * from a check after {@link MinutesCheck#distrustRing}, which never finds them complete.
   */
  Minutes vouchedOnlyBy(String key, List<String> allLacks) {
    return new Minutes(
        ring,
        fingerprint,
        key,
        keys,
        requester,
        since,
        until,
        meeting,
        publish,
        entries,
        complete,
        completeUntil,
        trusts,
        logs,
        allLacks,
        faults);
  }
}
