package io.countersign.coordinator;

import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Slice;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One request as its requester sees it; the JSON of {@code GET /v1/requests/{id}}. States: {@code
 * collecting}, {@code waiting-for-devices}, {@code signing}, {@code signed}, {@code refused},
 * {@code expired}; the last three are final. A batch or grant is never signed: it becomes {@code
 * approved}, and a batch ends as {@code completed}.
 *
 * @param id 64 hex digits
 * @param name the document's name
 * @param mode the mode that is used: {@code parallel} or {@code serial}
 * @param digest hash of the document, hex
 * @param size document size in bytes
 * @param state one of those above
 * @param missing one sentence on what prevents signing now; empty if nothing does
 * @param canSucceed true if the reachable approvers and devices are enough to sign it; true when
 *     signed, false when refused or expired
 * @param attempts number of the last planned attempt, 0 before the first; numbers may be skipped
 * @param signers names of the devices of the attempt that runs or succeeded
 * @param culprits devices that gave wrong values, with the failed check
 * @param reason why it is refused or expired; empty otherwise
 * @param accepted seconds since 1970
 * @param notAfter seconds since 1970
 * @param ended seconds since 1970, 0 while it is open
 * @param signature base64; empty before it is signed, in lists and events, and for agents
 */
@NullMarked
public record RequestView(
    String id,
    String name,
    String key,
    String algorithm,
    String mode,
    String digest,
    long size,
    String requester,
    String state,
    People people,
    Devices devices,
    String missing,
    boolean canSucceed,
    int attempts,
    List<String> signers,
    List<CulpritView> culprits,
    String reason,
    long accepted,
    long notAfter,
    long ended,
    String signature) {

  /** State of a request that has a quorum of approvals at too few devices. */
  public static final String COLLECTING = "collecting";

  /** State of a request that has enough approvals but too few reachable devices. */
  public static final String WAITING = "waiting-for-devices";

  /** State of a request that devices are signing. */
  public static final String SIGNING = "signing";

  /** State of a request whose signature may be fetched. */
  public static final String SIGNED = "signed";

  /** State of a request that will not be signed. */
  public static final String REFUSED = "refused";

  /** State of a request that was not signed within its validity. */
  public static final String EXPIRED = "expired";

  /** State of a batch or grant that has enough approvals, so that it can be used. */
  public static final String APPROVED = "approved";

  /** State of a batch all of whose entries are signed. It is final. */
  public static final String COMPLETED = "completed";

  /** Copies the lists. */
  public RequestView {
    signers = List.copyOf(signers);
    culprits = List.copyOf(culprits);
  }

  /**
   * Approval progress at the t devices that are closest to their quorum.
   *
   * @param have approvals that count
   * @param need approvals needed
   * @param text such as {@code people 2 of 3 (needs: agent-1-2)}
   * @param approved names of all agents who approved, at any device
   * @param declined agents who declined or could not be asked, with the reason
   */
  public record People(
      int have, int need, String text, List<String> approved, List<DeclinedView> declined) {
    /** Copies the lists. */
    public People {
      approved = List.copyOf(approved);
      declined = List.copyOf(declined);
    }
  }

  /**
   * Availability of the key's devices, regardless of approvals.
   *
   * @param have devices that could sign
   * @param need the threshold t
   * @param of the number of devices n
   * @param text such as {@code devices 3 of 5 (down: cobalt)}
   * @param down names of the devices that cannot sign
   */
  public record Devices(int have, int need, int of, String text, List<String> down) {
    /** Copies the list. */
    public Devices {
      down = List.copyOf(down);
    }
  }

  /** An agent's refusal; {@code lasting} is true if it is final. */
  public record DeclinedView(String agent, String device, boolean lasting, String reason) {}

  /** A device that gave a wrong value. */
  public record CulpritView(String device, String check) {}

  /** Returns the view of one entry, from that of its slice, without a signature. */
  public RequestView ofEntry(SigningRequest entry) {
    return new RequestView(
        Slice.id(entry).hex(),
        entry.name(),
        key,
        entry.alg(),
        mode,
        entry.digest(),
        entry.size(),
        requester,
        state,
        people,
        devices,
        missing,
        canSucceed,
        attempts,
        signers,
        culprits,
        reason,
        accepted,
        notAfter,
        ended,
        "");
  }

  /**
   * Returns true if the state is final. It is not named like a getter, because the JSON property
   * {@code ended} is a time.
   */
  public boolean over() {
    return state.equals(SIGNED)
        || state.equals(REFUSED)
        || state.equals(EXPIRED)
        || state.equals(COMPLETED);
  }
}
