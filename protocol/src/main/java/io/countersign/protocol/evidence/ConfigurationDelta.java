package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.RecordDelta.Edits;
import java.util.Map;

/**
 * The difference between two {@link Configuration}s: the content of a version 3 record.
 *
 * @param consents by key name, the key's own signature of this change in hex, for each key whose
 *     owners must consent to it
 */
record ConfigurationDelta(RecordDelta record, PolicyDelta policy, Map<String, String> consents) {

  /** The changes of each list of an {@link AccessPolicy}. */
  record PolicyDelta(
      Edits<AccessPolicy.Person> people,
      Edits<AccessPolicy.Machine> machines,
      Edits<AccessPolicy.Requester> requesters,
      Edits<AccessPolicy.Key> keys,
      Edits<AccessPolicy.Manufacturer> manufacturers,
      Edits<AccessPolicy.LocalClass> classes) {}

  static ConfigurationDelta between(Configuration before, Configuration after) {
    AccessPolicy was = before.policy();
    AccessPolicy is = after.policy();
    return new ConfigurationDelta(
        RecordDelta.between(before.record(), after.record()),
        new PolicyDelta(
            Edits.between(was.people(), is.people()),
            Edits.between(was.machines(), is.machines()),
            Edits.between(was.requesters(), is.requesters()),
            Edits.between(was.keys(), is.keys()),
            Edits.between(was.manufacturers(), is.manufacturers()),
            Edits.between(was.classes(), is.classes())),
        Map.of());
  }

  /**
   * Applies the delta without checking any rule.
   *
   * @param last the record that completes this delta
   */
  Configuration applyTo(Configuration before, RingRecordV2 last) {
    AccessPolicy was = before.policy();
    return new Configuration(
        record.applyTo(before.record(), last),
        new AccessPolicy(
            policy.people().applyTo(was.people()),
            policy.machines().applyTo(was.machines()),
            policy.requesters().applyTo(was.requesters()),
            policy.keys().applyTo(was.keys()),
            policy.manufacturers().applyTo(was.manufacturers()),
            policy.classes().applyTo(was.classes())));
  }
}
