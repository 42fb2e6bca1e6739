package io.countersign.admin.internal.minutes;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.admin.internal.incidents.devicelog.Scope;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.MayLack;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code minutes.json}, which says what a folder of minutes covers and lists its
 * files. Minutes prove offline what some keys signed in a period, and who approved. A laptop writes
 * them for each meeting of the keys' holders, and an auditor can collect them from any ring. {@link
 * MinutesWriter} writes this file last, and {@link MinutesVerifier} reads it first. Times are Unix
 * seconds.
 *
 * @param requester the one whose requests alone are covered, or empty for all
 * @param until inclusive; {@link SigningRequest#LAST_SECOND} for a period without an end
 * @param written when the minutes were completed
 * @param nonce that of the questions which the excerpts of the devices' logs answer
 * @param meeting absent from an auditor's minutes
 * @param files the SHA-256 of every other file but the laptop's signature, by path. The paths are
 *     only compared with those found in the folder, and never opened
 */
@MayLack("meeting")
public record MinutesIndex(
    int v,
    List<String> keys,
    String requester,
    long since,
    long until,
    long written,
    String nonce,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Attendance meeting,
    Map<String, String> files) {
  static final String CHECK = "minutes";
  static final int VERSION = 1;

  /**
   * The laptops of a meeting.
   *
   * @param laptop the one that wrote and signed the minutes
   */
  public record Attendance(String laptop, List<String> present, List<String> absent) {
    public Attendance {
      Stream.of(List.of(laptop), present, absent)
          .flatMap(List::stream)
          .forEach(name -> Name.require("laptop", name));
    }
  }

  public MinutesIndex {
    files = new TreeMap<>(files);
    if (v != VERSION
        || keys.isEmpty()
        || !keys.stream().allMatch(Name::isValid)
        || !(requester.isEmpty() || Name.isValid(requester))
        || since < 0
        || since > until
        || until > SigningRequest.LAST_SECOND
        || !Hex.spells(nonce, 16)) {
      throw new EvidenceException(CHECK, "the index is malformed: copy the minutes again");
    }
  }

  static MinutesIndex parse(byte[] json) {
    Json.version(CHECK, json, VERSION);
    return Json.read(CHECK, json, MinutesIndex.class);
  }

  Scope scope() {
    return new Scope(keys, requester, List.of(), since, until);
  }

  MinutesIndex withFiles(Map<String, String> all) {
    return new MinutesIndex(v, keys, requester, since, until, written, nonce, meeting, all);
  }
}
