package io.countersign.protocol.evidence.internal.limits;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The groups of signature formats that can share a key. Records hold a group's number, from 1. */
public enum FormatGroup {
  OPENPGP("openpgp", "openpgp-clear", "rpm"),
  SSHSIG("sshsig"),
  CMS("cms", "jar", "authenticode"),
  DSSE("dsse"),
  JWS("jws"),
  MINISIGN("minisign"),
  /** The formats that sign a file's own bytes, which could be the input of any other format. */
  RAW("raw", "sigstore", "cosign");

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> formats;

  FormatGroup(String... formats) {
    this.formats = List.of(formats);
  }

  public String label() {
    return formats.get(0);
  }

  /** Returns the values of {@code sign --as}. */
  public List<String> formats() {
    return formats;
  }

  /** Returns the group of a subject's format, or nothing for an unknown format. */
  public static Optional<FormatGroup> of(String format, Map<String, String> parameters) {
    return format.equals(CMS.label()) && parameters.containsKey("attributes")
        ? Optional.of(RAW)
        : Stream.of(values()).filter(group -> group.formats.contains(format)).findFirst();
  }
}
