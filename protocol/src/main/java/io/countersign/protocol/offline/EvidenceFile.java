package io.countersign.protocol.offline;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/**
 * All that shows how one signature came to be, and enough to make it again (M3): one JSON object,
 * which has exactly one spelling. What was signed stands in it octet for octet. An instance is a
 * claim; {@link EvidenceCheck} checks it.
 *
 * @param type {@link #TYPE}
 * @param v version, 1
 * @param records the ring's records from number 0 to the one in force when it was signed
 * @param request the requester's JWS
 * @param attempt number of the attempt that succeeded, from 1
 * @param mode {@code parallel} or {@code serial}
 * @param row row of the perfect hash family, from 0; 0 where there are no rows
 * @param signers the devices in the order in which they signed
 * @param log the coordinator's word that it logged the release, a {@link LineStatement}
 */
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

  /** Longest file that is read: a ring's record has some 100 KB, and there are all of them. */
  public static final int MAX_OCTETS = 64 * 1024 * 1024;

  /** Check of whatever cannot be read as such a file. */
  static final String FORM = "evidence";

  /** Check of what is not in the file. */
  static final String MISSING = "evidence:missing";

  /**
   * What one device gave, and whose yes it had.
   *
   * @param device index in the key
   * @param approvals JWS of the agents of its quorum
   * @param vote identity signature over {@code Enc("countersign/vote", H, i)}
   * @param y its partial signature or hop, k octets
   * @param proof c || z (A14) that y is right; empty where none was needed
   * @param signature identity signature over the partial signature (A3) or hop (A4)
   */
  public record Signer(
      int device, List<String> approvals, Octets vote, Octets y, Octets proof, Octets signature) {
    public Signer {
      approvals = List.copyOf(approvals);
    }
  }

  public EvidenceFile {
    if (!type.equals(TYPE) || v != VERSION) {
      throw new EvidenceException(
          FORM,
          "is "
              + Name.printable(type)
              + " version "
              + v
              + ", this program knows "
              + TYPE
              + " version "
              + VERSION);
    }
    if (attempt < 1 || row < 0) {
      throw new EvidenceException(
          FORM, "need an attempt from 1 and a row from 0, got " + attempt + " and " + row);
    }
    records = List.copyOf(records);
    signers = List.copyOf(signers);
  }

  /**
   * Reads one.
   *
   * @throws EvidenceException {@code evidence} if it is none, {@code evidence:missing} if it lacks
   *     a field, {@code evidence:spelling} if it is not octet for octet as it was written
   */
  public static EvidenceFile parse(byte[] octets) {
    Json.version(FORM, octets, VERSION); // A later version lacks no field: it has other fields.
    EvidenceFile file;
    try {
      file = Json.read(FORM, octets, EvidenceFile.class);
    } catch (EvidenceException e) {
      requireFields(octets);
      throw e;
    }
    if (Json.spelled(file, octets) != octets.length - 1 || octets[octets.length - 1] != '\n') {
      throw new EvidenceException(
          "evidence:spelling", "the file is not as it was written: take it as you were given it");
    }
    return file;
  }

  /** The file. */
  public byte[] octets() {
    byte[] json = Json.write(this);
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  /** The same with the ring's records, which whoever wrote the rest need not have had. */
  public EvidenceFile withRecords(List<String> all) {
    return new EvidenceFile(type, v, all, request, attempt, mode, row, signers, log);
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

  /** Says what is missing, where that is what is wrong. */
  private static void requireFields(byte[] octets) {
    try {
      JsonNode file = Json.reader(JsonNode.class).readTree(octets);
      requireFields(file, EvidenceFile.class);
      file.path("signers").forEach(signer -> requireFields(signer, Signer.class));
    } catch (IOException e) {
      throw new EvidenceException(FORM, "is no JSON: damaged, cut off, or another file");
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
