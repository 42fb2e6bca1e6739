package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;

/**
 * One rule by which a machine approves. A request must match every list. An empty list matches
 * everything, except that the admin key and the purposes {@code admin} and {@code grant} match only
 * if named, and that unwrapping needs its purpose or its key named. A batch or grant is matched by
 * its requester and key, and then each document under it in full.
 *
 * @param names patterns for the document's name, in which {@code *} stands for any text
 * @param perHour the most requests that the machine approves under this rule in any hour; 0 for no
 *     limit
 * @param rebuilt true if the machine approves a file for the rule's keys only once its own site has
 *     built it. That holds under its other rules too, and it approves no grant of those keys
 */
public record MachineRule(
    List<String> requesters,
    List<String> keys,
    List<String> purposes,
    List<String> names,
    int perHour,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean rebuilt) {

  public MachineRule {
    requesters = List.copyOf(requesters);
    keys = List.copyOf(keys);
    purposes = List.copyOf(purposes);
    names = List.copyOf(names);
  }

  /** Creates a rule that asks for no build. */
  public MachineRule(
      List<String> requesters,
      List<String> keys,
      List<String> purposes,
      List<String> names,
      int perHour) {
    this(requesters, keys, purposes, names, perHour, false);
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static MachineRule of(RuleForm form) {
    return form.rule();
  }

  /** Returns true if the request matches. The hourly limit is for the machine to count. */
  public boolean allows(SigningRequest request) {
    return mismatch(request).isEmpty();
  }

  /** Returns the first part of a request that the rule does not cover, such as "key main". */
  public Optional<String> mismatch(SigningRequest request) {
    if (!requesters.isEmpty() && !requesters.contains(request.requester())) {
      return Optional.of("requester " + request.requester());
    }
    if (!allowsKey(request.key())) {
      return Optional.of("key " + request.key());
    }
    if (rebuilt && !Rebuilders.covers(RequestKind.of(request))) {
      return Optional.of("purpose " + request.purpose() + ", which no build can confirm");
    }
    return switch (RequestKind.of(request).approvers()) {
      case ORDINARY, WITH_OWN_CARD -> documentMismatch(request, true);
      case NAMING_PURPOSE_OR_ADMIN_KEY ->
          documentMismatch(request, request.key().equals(RingRecord.SWA));
      case NAMING_PURPOSE_OR_KEY -> documentMismatch(request, !keys.isEmpty());
      case PER_ENTRY -> Optional.empty();
      case IN_ADVANCE ->
          purposes.contains(request.purpose())
              ? Optional.empty()
              : Optional.of("purpose " + request.purpose());
    };
  }

  /**
   * Matches the purpose and the document's name.
   *
   * @param byDefault true if an empty list of purposes matches this request
   */
  private Optional<String> documentMismatch(SigningRequest request, boolean byDefault) {
    if (!purposes.contains(request.purpose()) && !(purposes.isEmpty() && byDefault)) {
      return Optional.of("purpose " + request.purpose());
    }
    return allowsName(request.name()) ? Optional.empty() : Optional.of("the document's name");
  }

  /** Returns true if the rule lets a grant cover a purpose: it names that one too, or no other. */
  public boolean grants(String purpose) {
    return purposes.contains(Grant.PURPOSE)
        && (purposes.contains(purpose) || purposes.stream().allMatch(Grant.PURPOSE::equals));
  }

  /** Returns true if the rule covers a document's name. */
  public boolean allowsName(String name) {
    return names.isEmpty() || names.stream().anyMatch(pattern -> matches(pattern, name));
  }

  /** Returns a hash of the four lists, in hex. It stays the same when only the limit changes. */
  public String scope() {
    return Octets.of(Json.write(List.of(requesters, keys, purposes, names))).sha256().hex();
  }

  /** Returns true if the rule covers a key. */
  public boolean allowsKey(String key) {
    return keys.contains(key) || (keys.isEmpty() && !key.equals(RingRecord.SWA));
  }

  /** Returns the purposes that this rule leaves out if it names none. */
  public List<String> excludedByDefault() {
    if (keys.isEmpty()) {
      return List.of(Purposes.ADMIN, Grant.PURPOSE, Purposes.UNWRAP);
    }
    return allowsKey(RingRecord.SWA)
        ? List.of(Grant.PURPOSE)
        : List.of(Purposes.ADMIN, Grant.PURPOSE);
  }

  /** Matches the literal parts from left to right, so no pattern causes backtracking. */
  private static boolean matches(String pattern, String name) {
    String[] parts = pattern.split("\\*", -1);
    if (parts.length == 1) {
      return name.equals(pattern);
    }
    if (!name.startsWith(parts[0])) {
      return false;
    }
    int from = parts[0].length();
    for (int i = 1; i < parts.length - 1; i++) {
      int at = name.indexOf(parts[i], from);
      if (at < 0) {
        return false;
      }
      from = at + parts[i].length();
    }
    String last = parts[parts.length - 1];
    return name.length() - from >= last.length() && name.endsWith(last);
  }
}
