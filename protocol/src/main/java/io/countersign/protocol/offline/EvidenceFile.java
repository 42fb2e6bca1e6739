package io.countersign.protocol.offline;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The evidence for one signature: proof of how it was authorized and made, and enough to recombine
 * it. It is one canonically encoded JSON object that holds all signed items byte for byte. An
 * instance is unverified until {@link EvidenceCheck} accepts it.
 *
 * @param type {@link #TYPE}
 * @param v version: 1, 2 for a request under a batch or grant, or 3 for an entry of a slice
 * @param records the ring's configuration records, from 0 to the one current at signing
 * @param request the requester's JWS. In version 2 there follow, each after a {@code ~}, the JWS of
 *     the batch or grant, its content in base64url, and the slot. In version 3 the JWS is the
 *     slice's order, the slot is the entry's, and its signature follows in base64url
 * @param attempt number of the successful attempt, from 1
 * @param mode {@code parallel} or {@code serial}
 * @param row row of the perfect hash family, from 0; 0 if the sharing has no rows
 * @param signers the devices, in signing order
 * @param log the coordinator's {@link LineStatement} that it logged the handout
 */
@ReadsUpTo(EvidenceFile.OF_SLICE)
public record EvidenceFile(
    String type,
    int v,
    List<String> records,
    String request,
    int attempt,
    String mode,
    int row,
    List<Signer> signers,
    String log) {
  public static final String TYPE = "countersign-evidence";
  public static final int VERSION = 1;

  /** The type of the file that holds the evidence of a whole release. */
  public static final String RELEASE_TYPE = "countersign-release-evidence";

  static final int WITH_MANDATE = 2;
  static final int OF_SLICE = 3;

  /** Maximum file size. A file holds all configuration records, of about 100 KB each. */
  public static final int MAX_OCTETS = 64 * 1024 * 1024;

  /** Check code for a malformed file. */
  static final String FORM = "evidence";

  /** Check code for missing evidence. */
  static final String MISSING = "evidence:missing";

  /**
   * One device's contribution and the approvals behind it.
   *
   * @param device index in the key
   * @param approvals the JWS approvals of its quorum
   * @param vote identity signature over {@code Enc("countersign/vote", H, i)}
   * @param y its partial signature or hop, as long as the modulus; for a slice, its statement
   * @param proof the proof of correctness for y, c || z; empty if none was needed
   * @param signature identity signature over the partial signature or hop; for a slice, the receipt
   */
  public record Signer(
      int device, List<String> approvals, Octets vote, Octets y, Octets proof, Octets signature) {
    public Signer {
      approvals = List.copyOf(approvals);
    }
  }

  public EvidenceFile {
    if (!type.equals(TYPE) || v < VERSION || v > OF_SLICE) {
      throw new EvidenceException(
          FORM,
          "is "
              + Name.printable(type)
              + " version "
              + v
              + ", this program knows "
              + TYPE
              + " up to version "
              + OF_SLICE);
    }
    if (attempt < 1 || row < 0) {
      throw new EvidenceException(
          FORM, "need an attempt from 1 and a row from 0, got " + attempt + " and " + row);
    }
    records = List.copyOf(records);
    signers = List.copyOf(signers);
  }

  /**
   * Parses an evidence file.
   *
   * @throws EvidenceException {@code evidence} if it is malformed, {@code evidence:missing} if it
   *     lacks a field, {@code evidence:spelling} if it is not canonically encoded
   */
  public static EvidenceFile parse(byte[] octets) {
    if (isOfRelease(octets)) {
      throw new EvidenceException(
          FORM,
          "this is the evidence of a whole release: check it with 'countersign verify --list LIST', or extract one signature's with 'countersign audit evidence SIGNATURE EVIDENCE'");
    }
    Json.version(
        FORM, octets, OF_SLICE); // First, or a later version is reported as missing fields.
    EvidenceFile file;
    try {
      file = Json.read(FORM, octets, EvidenceFile.class);
    } catch (EvidenceException e) {
      requireFields(octets);
      throw e;
    }
    if (Json.spelled(file, octets) != octets.length - 1 || octets[octets.length - 1] != '\n') {
      throw new EvidenceException(
          "evidence:spelling",
          "the file was edited or reformatted: use it exactly as you received it");
    }
    return file;
  }

  /** Returns true if the bytes start as the evidence of a whole release does. */
  public static boolean isOfRelease(byte[] octets) {
    return new String(octets, 0, Math.min(octets.length, 64), StandardCharsets.US_ASCII)
        .contains('"' + RELEASE_TYPE + '"');
  }

  /** Returns the file's content. */
  public byte[] octets() {
    byte[] json = Json.write(this);
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  /**
   * Returns a copy with the given configuration records, which the file's author may not have had.
   */
  public EvidenceFile withRecords(List<String> all) {
    return new EvidenceFile(type, v, all, request, attempt, mode, row, signers, log);
  }

  /** Returns a copy for a request under a batch or grant, whose approvals the signers hold. */
  public EvidenceFile under(Use use) {
    return under(use, entrySignature());
  }

  /**
   * Returns a copy from which nobody can rebuild the signature, for one that is a secret. It keeps
   * the request, the approvals and the coordinator's log line, which has only the signature's hash.
   */
  public EvidenceFile withoutValues() {
    List<Signer> bare =
        signers.stream()
            .map(one ->
                new Signer(
                    one.device,
                    one.approvals,
                    Octets.EMPTY,
                    Octets.EMPTY,
                    Octets.EMPTY,
                    Octets.EMPTY))
            .toList();
    EvidenceFile copy = new EvidenceFile(type, v, records, request, attempt, mode, row, bare, log);
    // The entry of a slice is recognized by having a signature, so one zero byte takes its place.
    return v == OF_SLICE ? copy.ofEntry(use().orElseThrow().slot(), Octets.of(new byte[1])) : copy;
  }

  /** Returns a copy with this content of its batch or grant. */
  public EvidenceFile withList(Octets list) {
    return use().map(use -> under(new Use(use.parent(), list, use.slot()))).orElse(this);
  }

  /** Returns the evidence of another entry of the same slice, whose signature is not verified. */
  public EvidenceFile ofEntry(int slot, Octets signature) {
    Use use = use().orElseThrow(EvidenceFile::malformedUse);
    return under(new Use(use.parent(), use.content(), slot), Optional.of(signature));
  }

  private EvidenceFile under(Use use, Optional<Octets> signature) {
    String all =
        String.join(
                "~",
                signedRequest(),
                use.parent(),
                encoded(use.content()),
                String.valueOf(use.slot()))
            + signature.map(one -> "~" + encoded(one)).orElse("");
    int version = signature.isPresent() ? OF_SLICE : WITH_MANDATE;
    return new EvidenceFile(type, version, records, all, attempt, mode, row, signers, log);
  }

  private static String encoded(Octets octets) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(octets.toByteArray());
  }

  /**
   * Returns the unverified signature of an entry of a slice. Other evidence has the values that
   * combine to it instead.
   *
   * @throws EvidenceException {@code evidence} if it is malformed
   */
  public Optional<Octets> entrySignature() {
    try {
      return v == OF_SLICE
          ? Optional.of(
              Octets.of(
                  Base64.getUrlDecoder().decode(request.substring(request.lastIndexOf('~') + 1))))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      throw malformedUse();
    }
  }

  /** Returns the requester's JWS, in every version. */
  public String signedRequest() {
    return v == VERSION ? request : request.split("~", 2)[0];
  }

  /**
   * Returns the batch or grant under which the request was made.
   *
   * @throws EvidenceException {@code evidence} if it is malformed
   */
  public Optional<Use> use() {
    if (v == VERSION) {
      return Optional.empty();
    }
    String[] parts = request.split("~", 5);
    try {
      if (parts.length == (v == OF_SLICE ? 5 : 4)) {
        Octets content = Octets.of(Base64.getUrlDecoder().decode(parts[2]));
        Use use = new Use(parts[1], content, Integer.parseInt(parts[3]));
        if (under(use).request.equals(request)) {
          return Optional.of(use);
        }
      }
    } catch (IllegalArgumentException e) {
      throw malformedUse();
    }
    throw malformedUse();
  }

  private static EvidenceException malformedUse() {
    return new EvidenceException(FORM, "its batch or grant is damaged: fetch the evidence again");
  }

  /**
   * @throws EvidenceException {@code evidence} if there is no such mode
   */
  SigningMode signingMode() {
    try {
      return SigningMode.fromLabel(mode);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(FORM, "unknown mode '" + Name.printable(mode) + "'");
    }
  }

  /** Reports the first missing field, if there is one. */
  private static void requireFields(byte[] octets) {
    try {
      JsonNode file = Json.reader(JsonNode.class).readTree(octets);
      requireFields(file, EvidenceFile.class);
      file.path("signers").forEach(signer -> requireFields(signer, Signer.class));
    } catch (IOException e) {
      throw new EvidenceException(FORM, "is not JSON: it is damaged, truncated or the wrong file");
    }
  }

  private static void requireFields(JsonNode object, Class<? extends Record> form) {
    for (RecordComponent field : form.getRecordComponents()) {
      if (object.isObject() && !object.has(field.getName())) {
        throw missing("the field '" + field.getName() + "'");
      }
    }
  }

  static EvidenceException missing(String what) {
    return new EvidenceException(MISSING, what + " is missing");
  }
}
