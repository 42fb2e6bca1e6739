package io.countersign.protocol.ceremony;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a ceremony. Each is the payload of a compact JWS, signed with ES256 by the
 * sender's identity key ({@link Said}). Every party sees every message; data for a single party is
 * encrypted as {@link SealedOctets}.
 *
 * <p>Common fields: {@code v} is the version, 1; {@code ceremony} the {@link Plan#id()}; {@code
 * from} the sender's name, or {@link Plan#TABLE} for the table, which relays all messages; {@code
 * roster} the SHA-256 of the roster's payload in hex.
 */
public sealed interface CeremonyMessage
    permits CeremonyMessage.Opened,
        CeremonyMessage.Hello,
        CeremonyMessage.Roster,
        CeremonyMessage.Agreed,
        CeremonyMessage.Reveal,
        CeremonyMessage.Dealt,
        CeremonyMessage.Contributed,
        CeremonyMessage.Holds,
        CeremonyMessage.Erased,
        CeremonyMessage.Partials,
        CeremonyMessage.Signed,
        CeremonyMessage.Installed,
        CeremonyMessage.Finished,
        CeremonyMessage.Objects,
        CeremonyMessage.Aborted,
        Committed {
  int VERSION = 1;

  int v();

  String ceremony();

  String from();

  /** Returns the hash of the roster that the message refers to; empty before there is one. */
  default String roster() {
    return "";
  }

  /** Returns the signing round, or 1 for a message that is sent only once. */
  default int round() {
    return 1;
  }

  /**
   * The table opens the ceremony.
   *
   * @param administrator the certificate of the key with which the table signs, DER in hex: issued
   *     by the temporary administrator's card if the plan names one, and otherwise self-signed. The
   *     copy in the roster is authoritative, because people compare the roster
   */
  record Opened(int v, String ceremony, String from, String administrator)
      implements CeremonyMessage {
    public Opened {
      requireVersion(v);
    }
  }

  /**
   * A party joins and announces its keys. The message is signed by the identity key that it
   * contains.
   *
   * @param role as in the plan
   * @param address as in the plan
   * @param identity SubjectPublicKeyInfo of the P-256 signature key, DER in hex
   * @param agreement SubjectPublicKeyInfo of the P-256 agreement key, DER in hex
   * @param tls TLS certificate, DER in hex
   * @param software SHA-256 of the software that it runs, hex
   * @param cards an approvers' node's cards, in the plan's order; otherwise empty
   * @param ceremonyKey a device's single-use agreement key, SubjectPublicKeyInfo DER in hex;
   *     otherwise empty. Shares are encrypted to it and it is destroyed once they are stored, so
   *     long-term keys cannot decrypt a transcript
   * @param commitment a device's {@link SeedCommitment} for each lead device, concatenated hex;
   *     otherwise empty
   * @param made a device's certificate chain from its identity key to its manufacturer, DER in hex;
   *     otherwise empty
   */
  record Hello(
      int v,
      String ceremony,
      String from,
      String role,
      String address,
      String identity,
      String agreement,
      String tls,
      String software,
      List<Card> cards,
      String ceremonyKey,
      String commitment,
      List<String> made)
      implements CeremonyMessage {
    public Hello {
      requireVersion(v);
      cards = List.copyOf(cards);
      made = List.copyOf(made);
    }
  }

  /**
   * An approver's card.
   *
   * @param agent the approver's name
   * @param userKey SubjectPublicKeyInfo of the card's RSA user key, DER in hex
   * @param made the manufacturer's certificate chain for that key, as in {@link Hello}
   */
  record Card(String agent, String userKey, List<String> made) {
    public Card {
      made = List.copyOf(made);
    }
  }

  /**
   * The table lists all participants. People compare the SHA-256 of this payload.
   *
   * @param administrator as in {@link Opened}
   * @param hellos each party's {@link Hello} unchanged, in the plan's order
   * @param certificates temporary X.509 certificates of the devices, then of the approvers, in the
   *     plan's order, and last that of the administrator's card if there is one; DER in hex
   */
  record Roster(
      int v,
      String ceremony,
      String from,
      String administrator,
      List<String> hellos,
      List<String> certificates)
      implements CeremonyMessage {
    public Roster {
      requireVersion(v);
      hellos = List.copyOf(hellos);
      certificates = List.copyOf(certificates);
    }
  }

  /** A party and its operator accept exactly this roster. */
  record Agreed(int v, String ceremony, String from, String roster) implements CeremonyMessage {
    public Agreed {
      requireVersion(v);
    }
  }

  /**
   * A device reveals its seeds to the lead devices, a separate one to each.
   *
   * @param seeds 32 bytes each, encrypted to the lead devices other than itself, in the plan's
   *     order
   */
  record Reveal(int v, String ceremony, String from, String roster, List<SealedOctets> seeds)
      implements CeremonyMessage {
    public Reveal {
      requireVersion(v);
      seeds = List.copyOf(seeds);
    }
  }

  /**
   * A lead device publishes the keys that it has dealt.
   *
   * @param keys in the plan's order
   */
  record Dealt(int v, String ceremony, String from, String roster, List<DealtKey> keys)
      implements CeremonyMessage {
    public Dealt {
      requireVersion(v);
      keys = List.copyOf(keys);
    }
  }

  /**
   * One dealt key.
   *
   * @param name the key's name
   * @param families its public data, in the order of {@link
   *     io.countersign.protocol.thresholdrsa.Family}
   * @param shares an encrypted {@link SharePacket} for each of the key's devices, by index
   * @param minisignId as in {@link io.countersign.protocol.evidence.KeyRecord}
   */
  @MayLack("minisignId")
  record DealtKey(
      String name,
      List<PublicRecordEntry> families,
      List<SealedOctets> shares,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String minisignId) {
    public DealtKey(String name, List<PublicRecordEntry> families, List<SealedOctets> shares) {
      this(name, families, shares, null);
    }

    public DealtKey {
      families = List.copyOf(families);
      shares = List.copyOf(shares);
    }
  }

  /**
   * A device publishes its parts of the keys that have no dealer.
   *
   * @param keys one for each such key that it is to hold, in the plan's order
   */
  record Contributed(int v, String ceremony, String from, String roster, List<Contribution> keys)
      implements CeremonyMessage {
    public Contributed {
      requireVersion(v);
      keys = List.copyOf(keys);
    }
  }

  /**
   * One device's part of an Ed25519 key.
   *
   * @param commitments those of its polynomial, and its proof of knowledge
   * @param salt random, for the keys that encrypt the sub-shares
   * @param subShares the polynomial's encrypted value for each of the key's devices, by index
   */
  record Contribution(Octets commitments, Octets salt, List<Octets> subShares) {
    public Contribution {
      subShares = List.copyOf(subShares);
    }
  }

  /**
   * A device has verified its shares and synced them to disk.
   *
   * @param dealt {@link Deal#hash()}
   */
  record Holds(int v, String ceremony, String from, String roster, String dealt)
      implements CeremonyMessage {
    public Holds {
      requireVersion(v);
    }
  }

  /**
   * A lead device declares that its dealing process has exited, so that no complete key exists and
   * each share exists only at its device.
   */
  record Erased(int v, String ceremony, String from, String roster, String dealt)
      implements CeremonyMessage {
    public Erased {
      requireVersion(v);
    }
  }

  /**
   * Returns a device's commitments to its nonces for one round.
   *
   * @param commitments one for each document that it signs, in the order of the outputs
   */
  static CeremonyMessage committed(
      String ceremony, String from, String roster, int round, List<Octets> commitments) {
    return new Committed(VERSION, ceremony, from, roster, round, commitments);
  }

  /**
   * A device's partial signatures for the documents that it signs in one round.
   *
   * @param round 1 or 2; see {@link Outputs}
   * @param parts in the order of the outputs
   */
  record Partials(int v, String ceremony, String from, String roster, int round, List<Part> parts)
      implements CeremonyMessage {
    public Partials {
      requireVersion(v);
      parts = List.copyOf(parts);
    }
  }

  /**
   * One partial signature.
   *
   * @param output the name of the signed document
   * @param y the partial signature in hex
   * @param proof its proof of correctness, hex; for Ed25519, {@link Board#commitmentsHash}
   */
  record Part(String output, String y, String proof) {}

  /**
   * The table publishes the combined signatures of one round.
   *
   * @param signatures in the order of the outputs, in hex
   */
  record Signed(
      int v, String ceremony, String from, String roster, int round, List<String> signatures)
      implements CeremonyMessage {
    public Signed {
      requireVersion(v);
      signatures = List.copyOf(signatures);
    }
  }

  /**
   * A party has installed its files and synced them to disk.
   *
   * @param record SHA-256 of the configuration record's payload, hex
   * @param receipts when keys are added to an existing ring: the device's signature of {@link
   *     io.countersign.protocol.evidence.KeyRecord#receipt} for each key that it has shares of, in
   *     the plan's order, hex. They come this late because an earlier abort would destroy the
   *     shares
   */
  record Installed(
      int v, String ceremony, String from, String roster, String record, List<String> receipts)
      implements CeremonyMessage {
    public Installed {
      requireVersion(v);
      receipts = List.copyOf(receipts);
    }
  }

  /** The table has received {@link Installed} from every party. */
  record Finished(int v, String ceremony, String from, String roster, String record)
      implements CeremonyMessage {
    public Finished {
      requireVersion(v);
    }
  }

  /**
   * A party reports a fault and stops, as does every party that receives the report.
   *
   * @param roster empty before there is one
   * @param evidence compact JWS messages that prove the fault; may be empty
   */
  record Objects(
      int v, String ceremony, String from, String roster, Fault fault, List<String> evidence)
      implements CeremonyMessage {
    public Objects {
      requireVersion(v);
      evidence = List.copyOf(evidence);
    }
  }

  /**
   * The table aborts the ceremony at its operator's request.
   *
   * @param roster empty before there is one
   */
  record Aborted(int v, String ceremony, String from, String roster, String reason)
      implements CeremonyMessage {
    public Aborted {
      requireVersion(v);
    }
  }

  /** Rejects a message of another version. */
  static void requireVersion(int v) {
    if (v != VERSION) {
      throw new EvidenceException(
          "ceremony:message", "version " + v + ", this program knows " + VERSION);
    }
  }
}
