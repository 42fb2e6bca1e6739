package io.countersign.assessment.internal.facts;

/**
 * The state of a replicating coordinator's disk, as that coordinator reports it. An empty text
 * means that there is no such problem.
 *
 * @param lowRoom why it has too little free space for new requests
 * @param unrepaired a damaged file of which it has found no good copy
 * @param lastDamage the latest damage that it has set aside, until its operator deletes that
 */
public record DiskReport(String lowRoom, String unrepaired, String lastDamage) {
  public static final DiskReport NONE = new DiskReport("", "", "");
}
