package io.countersign.coordinator.internal.assessment.facts;

/**
 * What one of several coordinators says of its own disk. Each text is empty if there is nothing to
 * say.
 *
 * @param lowRoom why it has too little free space for new requests
 * @param unmended a damaged file of which it has found no good copy
 * @param lastDamage the latest damage that it has set aside, until its operator deletes that
 */
public record DiskReport(String lowRoom, String unmended, String lastDamage) {
  public static final DiskReport NONE = new DiskReport("", "", "");
}
