package io.countersign.admin.internal.backup.format;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.agent.ApproverCard;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.internal.unlock.Shamir;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The key of a backup, split among its custodians with {@link Shamir}'s scheme. */
public final class KeyPieces {
  private final BackupHeader header;
  private final Map<Integer, byte[]> opened = new TreeMap<>();

  /** Starts to collect the pieces of a backup. */
  public KeyPieces(BackupHeader header) {
    this.header = header;
  }

  /** Splits a key, and returns the header with a sealed piece for each custodian. */
  static BackupHeader split(BackupHeader header, List<Custody.Custodian> custodians, byte[] key) {
    List<byte[]> shares = Shamir.split(key, header.need(), custodians.size());
    List<BackupHeader.Piece> pieces = new ArrayList<>();
    for (Custody.Custodian custodian : custodians) {
      byte[] piece = shares.get(pieces.size());
      String sealed = Box.seal(custodian.agreement(), header.context("piece"), piece);
      pieces.add(new BackupHeader.Piece(custodian, sealed, digest(piece)));
    }
    return header.with(pieces);
  }

  private static String digest(byte[] piece) {
    return Octets.of(piece).sha256().hex();
  }

  /**
   * Decrypts a custodian's piece.
   *
   * @return empty if the key is not a custodian's
   * @throws AdminException if it is, and the piece does not open
   */
  public static Optional<byte[]> open(BackupHeader header, ApproverCard.Agreement card) {
    String own = HexFormat.of().formatHex(card.publicKey().getEncoded());
    return header.pieces().stream()
        .filter(piece -> piece.custodian().agreement().equals(own))
        .findFirst()
        .map(piece ->
            Box.open(card, header.context("piece"), piece.sealed())
                .orElseThrow(() ->
                    new AdminException(
                        Reason.INTEGRITY,
                        "the piece of %s does not open for %s: its description was altered, so get the file again"
                            .formatted(piece.custodian().name(), header.describe()))));
  }

  /** Adds a decrypted piece, and returns false if it is not one of this backup. */
  public boolean add(byte[] piece) {
    // With need = 1 all pieces are equal, and any position gives the key.
    int position =
        header.pieces().stream().map(BackupHeader.Piece::digest).toList().indexOf(digest(piece));
    if (position >= 0) {
      opened.put(position + 1, piece);
    }
    return position >= 0;
  }

  /** Returns the number of pieces that the key still needs. */
  public int lacking() {
    return Math.max(0, header.need() - opened.size());
  }

  /** Returns the custodians whose pieces were not added. */
  public List<String> absent() {
    return IntStream.range(0, header.pieces().size())
        .filter(at -> !opened.containsKey(at + 1))
        .mapToObj(at -> header.custodians().get(at).name())
        .toList();
  }

  /**
   * Combines the pieces. The caller wipes the key.
   *
   * @throws AdminException if there are too few
   */
  public byte[] key() {
    if (opened.size() < header.need()) {
      throw new AdminException(
          Reason.REFUSED,
          "the backup of %s needs %d of its custodians (%s), and has %d: add their cards or pieces"
              .formatted(header.party(), header.need(), header.custodianNames(), opened.size()));
    }
    return Shamir.combine(opened, header.need());
  }
}
