package io.countersign.protocol.thresholdrsa;

import java.util.List;

/** Checks a session header against a key's public data, a device and an encoded message. */
final class HeaderCheck {
  private final PublicRecord record;
  private final KeyId keyId;

  HeaderCheck(PublicRecord record) {
    this.record = record;
    this.keyId = record.keyId();
  }

  /** Checks key, epoch, mode, signers and row. Every party does this. */
  void check(SessionHeader header) {
    if (!header.keyId().equals(keyId)) {
      throw new CheckFailed("header:key", "got key " + header.keyId() + ", have " + keyId);
    }
    if (header.epoch() != record.epoch()) {
      throw new CheckFailed(
          "header:epoch", "got epoch " + header.epoch() + ", have " + record.epoch());
    }
    if (header.mode() != record.family().mode()) {
      throw new CheckFailed(
          "header:mode", header.mode().label() + " does not fit family " + record.family().label());
    }
    checkSigners(header.signers(), header.row());
  }

  /** Like {@link #check}, and also requires the device to be one of the signers. */
  void checkSigner(SessionHeader header, int device) {
    check(header);
    if (!header.signers().contains(device)) {
      throw new CheckFailed(
          "header:signers", "device " + device + " is not among " + header.signers());
    }
  }

  /**
   * Checks that the encoded message has the header's algorithm, hash and salt, and this key's
   * modulus.
   */
  void checkMessage(SessionHeader header, EncodedMessage em) {
    if (em.algorithm() != header.alg()
        || !em.dochash().equals(header.dochash())
        || !em.salt().equals(header.salt())
        || !em.modulus().equals(record.modulus())) {
      throw new CheckFailed(
          "header:document",
          "the header is about %s of %s, the message about %s of %s"
              .formatted(
                  header.alg().label(), header.dochash(), em.algorithm().label(), em.dochash()));
    }
  }

  /** Requires t devices and a row that separates them. */
  void checkSigners(List<Integer> signers, int row) {
    checkSigners(signers);
    checkRow(row, signers);
  }

  /** Requires exactly t indices from 1 to n in strictly ascending order. */
  private void checkSigners(List<Integer> signers) {
    Threshold threshold = record.threshold();
    int previous = 0;
    for (int device : signers) {
      if (device <= previous || device > threshold.n()) {
        throw new CheckFailed(
            "header:signers",
            "need ascending devices of 1 to " + threshold.n() + ", got " + signers);
      }
      previous = device;
    }
    if (signers.size() != threshold.t()) {
      throw new CheckFailed(
          "header:signers", "need " + threshold.t() + " devices, got " + signers.size());
    }
  }

  private void checkRow(int row, List<Integer> signers) {
    if (!record.phf().hasRow(row)) {
      throw new CheckFailed("header:row", record.phf() + " has no row " + row);
    }
    if (!record.phf().separates(row, signers)) {
      throw new CheckFailed("header:row", "row " + row + " does not separate " + signers);
    }
  }
}
