package io.countersign.protocol.internal.node;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogSigner;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * A signing device's summary of a part of its audit log, in answer to a {@link LogQuestion}. It
 * lists votes (commitments to sign a request), uses of shares, and seals (signed checkpoints).
 * Whole entries would show the requests of keys that the reader may not see. Times are Unix seconds
 * by the device's clock.
 *
 * @param record the number of the device's configuration record
 * @param otherVotes the {@link #tag}s of the votes that the question excludes and whose use may
 *     follow in a later excerpt
 * @param seals all of the stretch, for comparison with the heads that other devices witnessed
 * @param witnessed the heads of other devices' logs
 * @param last true if the stretch ends at the log's head
 */
public record LogExcerpt(
    LogQuestion question,
    long record,
    List<Vote> votes,
    List<String> otherVotes,
    List<Use> uses,
    List<Seal> seals,
    List<HeadStatement> witnessed,
    List<Gap> gaps,
    LogQuestion.Position next,
    boolean last) {
  public LogExcerpt {
    LogQuestion.require(otherVotes.stream().allMatch(tag -> Hex.spells(tag, 32)), "malformed tag");
  }

  /**
   * The fields of a request that identify its document.
   *
   * @param fileSha256 empty if the request has no subject
   * @param under the id of its batch or grant, or empty
   */
  public record Request(
      String id,
      String key,
      String purpose,
      String requester,
      String name,
      String digest,
      String fileSha256,
      String under,
      boolean underGrant) {
    public Request {
      LogQuestion.require(Hex.spells(id, 32), "malformed request id");
    }
  }

  /** A vote for a request, with the names on the approvals that the device counted. */
  public record Vote(Request request, List<String> approvers) {}

  /** A use of a share, for the request with this {@link LogExcerpt#tag}. */
  public record Use(String tag, long at) {
    public Use {
      LogQuestion.require(Hex.spells(tag, 32) && LogQuestion.isTime(at), "malformed use");
    }
  }

  /** A seal's number, the start of its hash, and its time. */
  public record Seal(long n, String hash, long at) {
    public Seal {
      LogQuestion.require(
          n > 0 && Hex.spells(hash, LogQuestion.DIGITS / 2) && LogQuestion.isTime(at),
          "malformed seal");
    }
  }

  /** A period from which the log may lack entries. */
  public record Gap(long from, long to, String cause) {
    public Gap {
      LogQuestion.require(LogQuestion.isTime(from) && LogQuestion.isTime(to), "malformed gap");
    }
  }

  /**
   * An excerpt's JSON with the device's signature, or else the reason why there is none.
   *
   * @param problem empty if there is an excerpt
   */
  public record Signed(Octets excerpt, Octets signature, String problem) {
    /** The problem after which the reader asks again. */
    public static final String BUSY = "the device is busy with other readers";

    public static Signed none(String problem) {
      return new Signed(Octets.EMPTY, Octets.EMPTY, problem);
    }

    /**
     * Returns the excerpt, or empty if this device did not sign it.
     *
     * @throws EvidenceException if the device signed a malformed one
     */
    public Optional<LogExcerpt> verified(Ring.Party device) {
      return device.verify(signedBytes(excerpt), signature.toByteArray())
          ? Optional.of(Json.readIgnoringUnknown("api", excerpt.toByteArray(), LogExcerpt.class))
          : Optional.empty();
    }
  }

  /**
   * Returns the hash of a request's id. A use whose vote is in an earlier excerpt may be of any
   * key, so the use must not show the id.
   */
  public static String tag(String id) {
    return Octets.of(id.getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }

  public Signed sign(LogSigner device) {
    Octets json = Octets.of(Json.write(this));
    return new Signed(json, Octets.of(device.sign(signedBytes(json))), "");
  }

  private static byte[] signedBytes(Octets json) {
    return new Enc().text("countersign/log-excerpt").octets(json.sha256()).toOctets().toByteArray();
  }
}
